/** Some runs, the first failure as it was found: for processes that have loaded a mistake. */
import { fuzzShards } from "./Fuzz.ts"

console.log(JSON.stringify(await fuzzShards({ servers: 3, runs: 60, seed: 1, shrink: false })))
