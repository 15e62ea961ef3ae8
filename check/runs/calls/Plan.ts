/** What fast-check draws for a run, and the executions of that run. */
import * as fc from "fast-check"
import type { Settings } from "../../../src/raft/Server.ts"
import { runController, runCoordinator } from "./coordinators.ts"
import { Draw } from "./Draw.ts"
import { runLocks } from "./locks.ts"
import { RaftExecution } from "./RaftExecution.ts"
import { inventing } from "./Rules.ts"
import type { Caller } from "./Rules.ts"
import { ShardsExecution } from "./ShardsExecution.ts"
import { runClient, runLogTime, runStore, runWatch } from "./store.ts"
import { runWatchedKeys } from "./watchedKeys.ts"

export interface Plan {
  readonly servers: number
  readonly settings: Settings
  readonly groups: number
  readonly shards: number
  /** The seed of the choices that depend on the state, such as the next message to deliver. */
  readonly seed: number
}

const between = (min: number, max: number): fc.Arbitrary<number> => fc.integer({ min, max })

const settings: fc.Arbitrary<Settings> = fc.record({
  maxBatchBytes: between(1, 8),
  maxInflight: between(1, 6),
  maxInflightBytes: between(0, 8),
  maxUncommittedBytes: between(2, 24),
  chunkSize: between(1, 2),
  preVote: fc.boolean(),
  checkQuorum: fc.boolean(),
  lease: between(0, 3)
}).map((drawn) => ({ ...drawn, lease: drawn.checkQuorum ? drawn.lease : 0 }))

export const plans: fc.Arbitrary<Plan> = fc.noBias(
  fc.record({ servers: between(2, 7), settings, groups: between(2, 4), shards: between(1, 8), seed: fc.integer() })
)

export const runPlan = (plan: Plan, caller: Caller): void => {
  const draw = new Draw(plan.seed)
  new RaftExecution(caller, draw, plan.servers, plan.settings).run()
  // The other executions draw their requests and replies, where a real cluster has clients and coordinators.
  const invented = inventing(caller)
  for (const run of [runStore, runClient, runLogTime, runWatch, runLocks, runCoordinator]) run(invented, draw)
  runController(invented, draw, plan.shards)
  new ShardsExecution(invented, draw, plan.groups, plan.shards).run()
  runWatchedKeys(invented, draw)
}
