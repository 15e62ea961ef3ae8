/**
 * The operator edits a log's voters in the cluster file, restarts all servers, and later undoes the edit. Each edit lets
 * servers that lack an acknowledged write form a majority of the new list. The history shows whether the write is lost.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { GroupId } from "../../../../src/shards/Configs.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { insist } from "./FinalAudit.ts"
import type { Words } from "./Model.ts"
import type { Logs } from "./Server.ts"
import type { Stage } from "./Stage.ts"
import type { SystemWorld } from "./SystemWorld.ts"

/** `shrink`: only a server that lags stays in the list. `grow`: two servers that lack the log are added to the list. */
export interface VotersEdit {
  readonly change: "shrink" | "grow"
  /** A cluster without shards counts as group 1. */
  readonly group: GroupId
}

/** Long enough for the admission of new disks, and for an election among servers that should not have a quorum. */
const electionMs = 1200
const workMs = 200

/** Each server stops in order, is killed, or loses power. */
const stopAll = (world: SystemWorld, ids: ReadonlyArray<ServerId>): Effect.Effect<void> =>
  Effect.forEach(ids, (id) => {
    const kind = world.chance.pick(["stop", "kill", "power"] as const)
    return kind === "stop" ? world.stop(id) : Effect.sync(() => world.crash(id, kind))
  }, { discard: true })

/** Starts the servers that the file lists. Those in `passive` never start an election. */
const startWith = (world: SystemWorld, logs: Logs, passive: ReadonlyArray<ServerId>): void => {
  for (const id of new Set([...logs.values()].flat())) {
    world.editedFiles.set(id, { logs, isPassive: passive.includes(id) })
    world.start(id)
  }
}

/** Two servers outside the log. Machines that have never run come first. */
const newcomersTo = (world: SystemWorld, log: string): ReadonlyArray<ServerId> =>
  [...new Set([...world.spares, ...world.ids])].filter((id) => !world.logs.get(log)!.includes(id)).slice(0, 2)

export const editVoters = Effect.fnUntraced(
  function*(stage: Stage, { change, group }: VotersEdit): Effect.fn.Return<void> {
    const { clients, workload, world } = stage
    const log = world.sharing === undefined ? defaultGroup : `${group}`
    const members = world.logs.get(log)!
    const lagging = world.chance.shuffled(members).slice(0, (members.length - 1) >> 1)
    const current = members.filter((id) => !lagging.includes(id))
    const newcomers = change === "grow" ? newcomersTo(world, log) : []
    const listed = change === "grow" ? [...members, ...newcomers].sort() : lagging.slice(0, 1)
    if (listed.length === 0) return

    const { keys } = workload.newFamily("mixed", world.shards)
    const forAllKeys = (wordsFor: (key: string) => Words, servers: ReadonlyArray<ServerId>): Effect.Effect<void> =>
      Effect.forEach(
        keys,
        (key) =>
          insist(stage, `a request for ${key}`, (client) => client.perform({ commands: [wordsFor(key)] }), servers),
        { concurrency: "unbounded", discard: true }
      )
    const write = (key: string): Words => ["SET", key, workload.value(key)]
    const read = (key: string): Words => ["GET", key]
    /** A server may refuse these reads, but must not reply with an earlier value. */
    const readAtListed = Effect.forEach(
      listed.flatMap((id) => keys.map((key) => [id, key] as const)),
      ([id, key]) => clients.withRedis((client) => client.perform({ commands: [read(key)] }), [id]),
      { concurrency: "unbounded", discard: true }
    )

    yield* forAllKeys(write, members)
    yield* stopAll(world, lagging)
    yield* forAllKeys(write, current)
    yield* stopAll(world, world.ids)

    world.tell("adm", `edits the cluster file: the voters of ${log} are ${listed.join(", ")}`)
    const edited: Logs = new Map(world.logs).set(log, listed)
    for (const id of newcomers) world.origins.mayHaveAnotherLog.add(id)
    const warnings = world.origins.editWarnings
    // A server with all writes would otherwise often win the first election, and repair the others.
    const passive = change === "grow" ? current : []
    startWith(world, edited, passive)
    yield* Effect.andThen(Effect.sleep(electionMs), readAtListed)
    for (const id of passive) world.crash(id, "kill")
    startWith(world, edited, [])
    // Without shards, the longer file still has the address of every voter, so the cluster must serve.
    if (change === "grow" && world.sharing === undefined) yield* forAllKeys(write, members)
    else yield* Effect.sleep(electionMs)
    yield* Effect.all([clients.work(world.now + workMs, 0), readAtListed], { concurrency: "unbounded" })
    const isNoticed = world.origins.editWarnings > warnings

    yield* stopAll(world, world.ids)
    world.tell("adm", "undoes the edit")
    world.editedFiles.clear()
    for (const id of world.ids) world.start(id)
    yield* forAllKeys(read, members)
    if (isNoticed) world.happens(`edits.${change}.${world.sharing === undefined ? "unsharded" : "sharded"}`)
  }
)
