/** Random runs of a sharded cluster: `fuzz --level shards`. */
import { duration, fuzzKind } from "../replicas/Fuzz.ts"
import type { FuzzOptions, RuntimeFuzzResult } from "../replicas/Fuzz.ts"
import { shardedPlans } from "./Plan.ts"
import type { ShardedPlan } from "./Plan.ts"
import { missedGates } from "./CoverageGates.ts"
import { runShardedPlan } from "./Run.ts"
import type { ShardedRunResult } from "./Run.ts"

const stepsOf = ({ logs }: ShardedRunResult): number =>
  [...logs.values()].reduce((sum, { steps }) => sum + steps.length, 0)

const changesOf = ({ changes, controller, pieceSize, shards }: ShardedPlan): ReadonlyArray<string> => [
  `${shards} shards; controller on ${
    controller === "first" ? "the first group" : "one server of each group"
  }; pieces of ${pieceSize}`,
  ...changes.map(({ at, type, ...what }) => `change at ${at.toFixed(3)}: ${type} ${JSON.stringify(what)}`)
]

/** Fuzzes a sharded cluster. `servers` is the size of each group. */
export const fuzzShards = (
  options: FuzzOptions<ShardedRunResult> & { readonly weather?: string | undefined }
): Promise<RuntimeFuzzResult> =>
  fuzzKind({
    plans: (servers) => shardedPlans(servers, duration, options.weather),
    run: runShardedPlan,
    steps: stepsOf,
    missed: (counts, runs, steps) => options.servers < 3 ? [] : missedGates(counts, runs, steps, options.weather),
    more: changesOf
  }, options)
