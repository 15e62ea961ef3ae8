/**
 * A server starts once with a cluster file that lists only itself, and is then added to the cluster with that directory.
 * Its entries have the indexes and terms of the cluster's first entries, so Raft alone would keep them.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Aim } from "../../../../src/shell/admin/MembershipPlan.ts"
import { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import { insist } from "./FinalAudit.ts"
import { changeMembers, placeOf, replaceServer } from "./Operator.ts"
import type { Stage } from "./Stage.ts"
import type { SystemWorld } from "./SystemWorld.ts"

/** An empty server would vote within this time. */
const addingMs = 1500
const workMs = 400

/** The server is a whole cluster, and takes writes that the model does not judge. No other client may run meanwhile. */
const runAlone = Effect.fnUntraced(function*(stage: Stage, id: ServerId): Effect.fn.Return<void> {
  const { workload, world } = stage
  world.tell(id, "has a cluster file that lists only itself")
  world.editedFiles.set(id, { logs: new Map([...world.logs.keys()].map((log) => [log, [id]])), isPassive: false })
  world.start(id)
  if (world.sharing !== undefined) {
    const controller = () => world.program(id)?.sharded?.shards.wishes()
    const join = Effect.suspend(() => controller()!.grant({ type: "join", groups: [1] }))
    yield* world.until(() => controller() !== undefined)
    while ((yield* world.within(id, join)).type !== "done") yield* Effect.sleep(50)
  }
  for (const key of workload.probeKeys("stray", 2 * world.shards))
    yield* insist(stage, `a write at ${id} alone`, (client) => client.send([["SET", key, "1"]]), [id])
  yield* world.stop(id)
})

/** As `lockstep admin transfer`: one request to the log's leader, if it has one. */
const transfer = (world: SystemWorld, log: string, to: ServerId): Effect.Effect<unknown> =>
  Effect.suspend(() => {
    const leader = world.leaderOf(log)
    if (leader === undefined) return Effect.void
    return Effect.timeoutOption(world.within(leader, world.program(leader)!.replicaOf(log)!.transfer(to)), 500)
  })

export const addStray = Effect.fnUntraced(function*(stage: Stage): Effect.fn.Return<void> {
  const { clients, workload, world } = stage
  const id = world.spares[0]!
  const log = world.sharing === undefined ? world.logOf(1) : "1"
  const { keys } = workload.newFamily("mixed", world.shards)
  // These writes come early in the log, where the stray server has entries of its own.
  for (const key of keys)
    yield* insist(stage, `SET ${key}`, (client) => client.perform({ commands: [["SET", key, workload.value(key)]] }))
  yield* runAlone(stage, id)

  world.tell("adm", `starts ${id} with --join, and adds it to ${log}`)
  world.editedFiles.set(id, { logs: world.founders, isPassive: false })
  world.origins.mayHaveAnotherLog.add(id)
  world.start(id)
  const refusals = world.origins.refusals
  const add: Aim = { type: "add", id, place: placeOf(id), learner: false }
  const adding = Effect.timeoutOption(changeMembers(world, log, add), addingMs)
  const [added] = yield* Effect.all([adding, clients.work(world.now + workMs, 12)], { concurrency: "unbounded" })
  if (added._tag === "Some") yield* transfer(world, log, id)
  const readAtStray = (key: string): Effect.Effect<unknown> =>
    clients.withRedis((client) => client.perform({ commands: [["GET", key]] }), [id])
  yield* Effect.forEach(keys, readAtStray, { concurrency: "unbounded" })
  const kind = world.sharing === undefined ? "unsharded" : "sharded"
  if (world.origins.refusals > refusals) world.happens(`strays.refused.${kind}`)

  // The manual's way out. From here on, the server is a member like any other.
  yield* world.stop(id)
  world.tell("adm", `moves the directory of ${id} away, and replaces it`)
  world.giveDisk(id, new ForgetfulDisk())
  world.origins.mayHaveAnotherLog.delete(id)
  world.editedFiles.delete(id)
  world.logs.set(log, [...world.logs.get(log)!, id])
  world.start(id)
  yield* replaceServer(world, log, id)
  if (!(yield* changeMembers(world, log, add)))
    return world.violate("GrowthEnds", `${id} is not a voter of ${log}, although its directory was emptied`)
  yield* transfer(world, log, world.program(id)!.replicaOf(log)!.id)
  for (const key of keys)
    yield* insist(stage, `GET ${key}`, (client) => client.perform({ commands: [["GET", key]] }), [id])
  if (world.leaderOf(log) === id) world.happens(`strays.replaced.${kind}`)
})
