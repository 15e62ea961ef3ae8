/** Executes some runs and reports the first failure without shrinking, in a process that has loaded a mutant. */
import { fuzzShards } from "../../../../../check/runs/simulation/shards/Fuzz.ts"

console.log(JSON.stringify(await fuzzShards({ servers: 3, runs: 60, seed: 1, shrink: false })))
