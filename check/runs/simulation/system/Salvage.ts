/** The loss of a whole cluster at an awkward moment, and its recovery from the disks. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { heldKeys } from "./Monitor.ts"
import { leave, reconfigure } from "./Operator.ts"
import type { Stage } from "./Stage.ts"

/**
 * - `migration`: a shard is frozen, and its new holder does not have it yet.
 * - `failover`: the former leader has a longer log than the new one, which has acknowledged a write.
 * - `transaction`: a transaction holds a key.
 */
export type Moment = "migration" | "failover" | "transaction"

const waitLimitMs = 3000
/** More writes than a new leader takes before the power cut. */
const strandedWrites = 40

/** The new leader crashes, and the former one learns its term, so that only the last entries rank the two logs. */
const learnTerm = Effect.fnUntraced(function*(world: Stage["world"], log: string, former: ServerId) {
  const own = () => world.statusesOf(log).find(({ id }) => id === former)!
  const [{ lastIndex, term }, end] = [own(), world.now + waitLimitMs]
  const successor = world.leaderOf(log) ?? former
  if (successor === former) return
  world.crash(successor)
  world.connect(former)
  while (own().term === term && world.now < end) yield* Effect.sleep(1)
  world.disconnect(former)
  // The term must reach the disk.
  yield* Effect.sleep(50)
  if (own().term > term && own().lastIndex === lastIndex) world.happens("salvages.sameTerm")
})

/** Waits for the moment; returns whether it has come. `isolated` is a server of shard 1 that reaches no other. */
const reach = Effect.fnUntraced(function*({ clients, workload, world }: Stage, moment: Moment, isolated: ServerId) {
  const end = world.now + waitLimitMs
  const log = world.logOf(1)
  if (moment === "failover") {
    for (const key of workload.probeKeys("stranded", strandedWrites, 1)) {
      yield* Effect.forkChild(clients.withRedis((client) => client.send([["SET", key, "v"]]), [isolated]))
    }
    yield* world.until(() => (world.leaderOf(log) ?? isolated) !== isolated || world.now > end)
    const key = workload.newFamily("mixed", world.shards).keys.find((one) => shardOf(one, world.shards) === 1)!
    const commands = [["SET", key, workload.value(key)]]
    const outcome = yield* clients.withRedis((client) => client.perform({ commands }), [
      world.leaderOf(log) ?? isolated
    ])
    const [longest] = world.statusesOf(log).toSorted((a, b) => b.lastIndex - a.lastIndex)
    if (outcome?.type !== "done" || longest?.id !== isolated) return false
    yield* learnTerm(world, log, isolated)
    return true
  }
  yield* Effect.sleep(world.chance.between(100, 500))
  if (moment === "migration") yield* Effect.forkChild(reconfigure(world, leave(1 + world.chance.below(2)), waitLimitMs))
  const hasCome = (): boolean =>
    moment === "migration"
      ? world.served.size < world.shards
      : [...world.served.values()].some(({ content }) => heldKeys(content).length > 0)
  while (!hasCome() && world.now < end) yield* Effect.sleep(1)
  return hasCome()
})

/** One server is cut off, and then all lose power. The disks that give the backup include that server's. */
export const salvageDisks = Effect.fnUntraced(function*(stage: Stage, moment: Moment) {
  const { backups, world } = stage
  const members = world.logs.get(world.logOf(1))!
  const isolated = (moment === "failover" ? world.leaderOf(world.logOf(1)) : undefined) ?? world.chance.pick(members)
  if (members.length >= 3) world.disconnect(isolated)
  // What `reach` has started ends with its fiber.
  if (yield* Effect.flatMap(Effect.forkChild(reach(stage, moment, isolated)), Fiber.join))
    world.happens(`salvages.${moment}`)
  yield* backups.takeFromDisks(isolated)
  world.connect(isolated)
  // The model must see the restore after the backup, not at the same moment.
  yield* Effect.sleep(20)
  yield* backups.restore()
})
