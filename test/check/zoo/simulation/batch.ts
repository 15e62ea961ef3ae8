/** Prints the result of a batch as JSON: `batch.ts OPTIONS`. For a process that has loaded a mutant. */
import { fuzzSystem } from "../../../../check/runs/simulation/system/Fuzz.ts"
import type { SystemFuzzOptions } from "../../../../check/runs/simulation/system/Fuzz.ts"

console.log(JSON.stringify(await fuzzSystem(JSON.parse(process.argv[2]!) as SystemFuzzOptions)))
