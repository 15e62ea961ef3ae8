/** The handling of flags that `nemesis` and `record` share. */
import * as Effect from "effect/Effect"
import { mkdirSync, readdirSync } from "node:fs"
import { badInput } from "./Ending.ts"
import type { Ending } from "./Ending.ts"

export const within = (flag: string, n: number, least: number, most: number): Effect.Effect<void, Ending> =>
  n >= least && n <= most ? Effect.void : Effect.fail(badInput(`--${flag}: expected ${least} to ${most}, got ${n}`))

/** Creates the directory of `--data`, or checks that it is empty. */
export const emptyDirectory = (path: string): Effect.Effect<string, Ending> =>
  Effect.try({
    try: () => {
      mkdirSync(path, { recursive: true })
      return readdirSync(path).length
    },
    catch: (error) => badInput(`--data: ${(error as Error).message}`)
  }).pipe(Effect.flatMap((n) => n === 0 ? Effect.succeed(path) : Effect.fail(badInput(`--data: ${path} isn't empty`))))
