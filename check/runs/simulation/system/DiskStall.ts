/** A server whose fsyncs hang, while its clock and its network go on. */
import * as Effect from "effect/Effect"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import { electionTimeout } from "../replicas/SimulatedClocks.ts"
import type { Stage } from "./Stage.ts"

/** The other servers have this long to commit a write in each shard. */
const failoverLimitMs = 15 * electionTimeout.max

/**
 * StallIsSurvived: the other servers commit writes in every shard, and the stalled server replies to a read, if only
 * with an error. The stall lasts until both have happened.
 */
export const stallDisk = Effect.fnUntraced(function*({ clients, workload, world }: Stage, role: "leader" | "follower") {
  const [log, members] = world.chance.pick([...world.logs].filter(([name]) => name !== controllerName))
  const id = world.statusesOf(log).find((status) => status.role === role)?.id
  if (id === undefined || members.length < 3) return
  const others = world.ids.filter((other) => other !== id)
  const end = world.now + failoverLimitMs
  world.tell(id, `is a ${role} of ${log}, and its fsyncs hang`)
  world.stalled.add(id)

  const write = Effect.fnUntraced(function*(key: string) {
    while (world.now < end) {
      const commands = [["SET", key, workload.value(key)]]
      if ((yield* clients.withRedis((client) => client.perform({ commands }), others))?.type === "done") return
      yield* Effect.sleep(50)
    }
    world.violate(
      "StallIsSurvived",
      `no write of ${key} succeeds within ${failoverLimitMs} ms while the disk of ${id} hangs`
    )
  })
  const { keys } = workload.newFamily("mixed", world.shards)
  const writeAll = Effect.forEach(keys, write, { concurrency: "unbounded", discard: true })
  // The followers of a stalled leader may still commit the first write.
  yield* writeAll
  yield* Effect.sleep(3 * electionTimeout.max)
  yield* writeAll
  world.happens(role === "leader" && world.leaderOf(log) !== id ? "failoversFromStall" : "writesBesideStall")

  yield* Effect.forEach(
    keys,
    (key) =>
      clients.withRedis((client) =>
        Effect.map(client.perform({ commands: [["GET", key]] }), () => {
          if (!client.isBroken) return world.happens("repliesDuringStall")
          world.violate("StallIsSurvived", `${id} does not reply to GET ${key} while its disk hangs`)
        }), [id]),
    { concurrency: "unbounded", discard: true }
  )
  world.tell(id, "its fsyncs return")
  world.stalled.delete(id)
})
