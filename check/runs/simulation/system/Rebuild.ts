/** The operator deletes a cluster's data and starts the cluster anew, while its clients keep running. */
import * as Effect from "effect/Effect"
import { recoveryLimitMs } from "./FinalAudit.ts"
import { reconfigure, settle } from "./Operator.ts"
import type { Stage } from "./Stage.ts"

export const rebuild = Effect.fnUntraced(function*(stage: Stage, crashesLeader: boolean) {
  const { backups, world } = stage
  const log = world.logOf(1)
  const hadSessions = [...world.served.values()].some(({ content }) => content.kv.sessions.size > 0)
  yield* backups.rebuild()
  if (crashesLeader) {
    // The first entry is the leader's no-op, and the second has the epoch.
    const entries = 1 + world.chance.below(2)
    const firstLeader = () => world.statusesOf(log).find((one) => one.role === "leader" && one.lastIndex >= entries)
    while (firstLeader() === undefined) yield* Effect.sleep(1)
    const { commitIndex, id } = firstLeader()!
    if (commitIndex < 2) world.happens("rebuilds.leaderCrashed")
    world.crash(id)
    yield* Effect.sleep(world.chance.between(0, 300))
    world.start(id)
  }
  if (world.sharing !== undefined) yield* reconfigure(world, () => ({ type: "join", groups: [1, 2] }), recoveryLimitMs)
  yield* settle(stage, recoveryLimitMs)
  if (hadSessions) world.happens(world.sharing === undefined ? "rebuilds.unsharded" : "rebuilds.sharded")
})
