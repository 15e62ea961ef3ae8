/** Prints the result of two runs as JSON: `levelBatch.ts '"LEVEL"'`. For a process that has loaded a mutant. */
import { fuzzRuntime } from "../../../../check/runs/simulation/replicas/Fuzz.ts"
import { fuzzShards } from "../../../../check/runs/simulation/shards/Fuzz.ts"
import { fuzzSystem } from "../../../../check/runs/simulation/system/Fuzz.ts"

const batch = { runs: 2, seed: 1, servers: 3, shrink: false }
const levels = {
  runtime: () => fuzzRuntime(batch),
  shards: () => fuzzShards(batch),
  system: () => fuzzSystem({ ...batch, profile: "watch" })
}

console.log(JSON.stringify(await levels[JSON.parse(process.argv[2]!) as keyof typeof levels]()))
