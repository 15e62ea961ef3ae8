/** Vitest runs this module before each test file. */
import * as fc from "fast-check"
import { afterAll } from "vitest"
import { Random } from "../../check/tools/support/Random.ts"
import { seed } from "./seed.ts"
import { removeTemporaryDirectories } from "./temporary.ts"

fc.configureGlobal({ seed })

// Effect's default `Random` draws from `Math.random`. Each file gets the same numbers, whichever files ran before it.
const random = new Random(seed)
Math.random = () => random.fraction()

afterAll(removeTemporaryDirectories)
