/**
 * The replicated state machine of the MIT labs (4A of 2025): a counter, on three servers. Ours is a key that each
 * increment makes longer by a character; what it says is read afterwards, since an Append answers nothing.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { valueOf } from "../../../src/kv/Map.ts"
import { logSize } from "../../../src/shell/replica/Compaction.ts"
import { lastIndex } from "../../../src/raft/Server.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Lab } from "./Lab.ts"
import { service } from "./Service.ts"
import type { Client } from "./LabClients.ts"
import type { Service } from "./Service.ts"

const counter = "counter"

const increment = (client: Client) => client.append(counter, "+")

const read = (client: Client) => Effect.map(client.get(counter), (value) => value?.length ?? 0)

/** How far the machine of a server has counted. */
const counted = (s: Service, id: ServerId): number => valueOf(s.world.observed.machine(id).data, counter)?.length ?? 0

/** Waits until so many servers have counted so far, a second at most. */
const reaches = Effect.fnUntraced(function*(s: Service, count: number, servers = s.ids.length) {
  const have = () => s.ids.filter((id) => counted(s, id) === count).length
  yield* Effect.timeoutOption(s.world.until(() => have() >= servers), 1000)
  const all = s.ids.map((id) => counted(s, id)).join(", ")
  s.expect(have() >= servers, `${servers} servers have counted to ${count}, not ${all}`)
})

/** Counts to 100, restarts all servers, and counts to 101. */
function* restartReplay(s: Service, client: Client): Effect.fn.Return<void, unknown> {
  for (let i = 0; i < 100; i++) yield* increment(client)
  s.crash(...s.ids)
  yield* Effect.sleep(1000)
  s.start(...s.ids)
  yield* increment(client)
  s.expect((yield* read(client)) === 101, "it is 101")
  yield* reaches(s, 101)
}

export const machines: ReadonlyArray<Lab> = [
  service("SM-1", "Basic: the i-th increment returns i, on all servers", 3, function*(s) {
    const client = yield* s.client()
    for (let i = 1; i <= 10; i++) {
      yield* increment(client)
      s.expect((yield* read(client)) === i, `it is ${i}`)
      yield* reaches(s, i)
    }
  }),

  service("SM-2", "Concurrent: 50 concurrent increments sum to 50, on all servers", 3, function*(s) {
    const client = yield* s.client()
    yield* Effect.all(Array.from({ length: 50 }, () => increment(client)), { concurrency: "unbounded" })
    s.expect((yield* read(client)) === 50, "it is 50")
    yield* reaches(s, 50)
  }),

  service("SM-3", "LeaderFailure: two servers continue without their leader, which catches up when it returns", 3, function*(s) {
    const client = yield* s.client()
    yield* increment(client)
    const leader = yield* s.world.leader
    s.world.disconnect(leader)
    yield* increment(client)
    yield* reaches(s, 2, 2)
    s.expect(counted(s, leader) === 1, "the leader that is cut off doesn't count")
    s.world.connect(leader)
    yield* increment(client)
    yield* reaches(s, 3)
  }),

  service("SM-4", "LeaderPartition: 100 commands at a partitioned leader never execute, and fail within 1 s after the partition heals", 3, function*(s) {
    const client = yield* s.client()
    yield* increment(client)
    const leader = yield* s.world.leader
    // A clerk would retry at the next leader, so these commands are sent without one.
    const { ask } = s.world.servers()
    const opened = yield* ask(leader, { type: "open", timeout: 60_000 }, 1000)
    if (opened.type !== "replied") return s.expect(false, "the leader opens a session")
    const { session } = opened.reply
    const operation = { op: "append", key: counter, value: "-" } as const
    const before = lastIndex(s.world.server(leader).log)
    s.divide([leader], s.ids.filter((id) => id !== leader))
    const commands = Array.from({ length: 100 }, (_, n) => ask(leader, { type: "command", session, seq: n + 1, first: 1, operation }, 60_000))
    const pending = yield* Effect.forEach(commands, (command) => Effect.forkChild(command))
    const returned = (): number => pending.filter((fiber) => fiber.pollUnsafe() !== undefined).length
    yield* Effect.sleep(10)
    yield* increment(client)
    yield* Effect.sleep(1000)
    // Some commands may still wait for the next batch.
    s.expect(lastIndex(s.world.server(leader).log) > before, "the partitioned leader has appended some of the commands")
    s.expect(counted(s, leader) === 1, "the partitioned leader executes nothing")
    s.expect(s.configuration.settings.checkQuorum || returned() === 0, "without CheckQuorum, no command returns during the partition")
    s.heal()
    yield* Effect.sleep(1000)
    s.expect(returned() === 100, "all commands have returned 1 s after the partition has healed")
    s.expect((yield* Effect.forEach(pending, Fiber.join)).every(({ type }) => type === "notLeader"), "all commands have failed")
    yield* reaches(s, 2)
  }),

  service("SM-5", "RestartReplay: all servers restart after 100 increments, and the next returns 101", 3, function*(s) {
    yield* restartReplay(s, yield* s.client())
  }),

  service("SM-6", "Shutdown: 100 concurrent increments all return within 11 s after all servers are killed", 3, function*(s) {
    yield* s.world.leader
    const clients = yield* s.clients(100, { patience: 10_000 })
    const start = s.world.simulator.now
    const all = yield* Effect.forkChild(
      Effect.forEach(clients, (client) => Effect.exit(increment(client)), { concurrency: "unbounded" })
    )
    yield* Effect.sleep(20)
    for (const id of s.ids) s.world.crash(id, "kill")
    yield* s.world.until(() => all.pollUnsafe() !== undefined || s.world.simulator.now > start + 11_000)
    s.expect(all.pollUnsafe() !== undefined, "all have ended within 11 s")
    return `${((s.world.simulator.now - start) / 1000).toFixed(1)} s`
  }),

  service("SM-7", "RestartSubmit: 100 increments that a shutdown interrupts take effect once after the restart", 3, function*(s) {
    const client = yield* s.client()
    yield* restartReplay(s, client)
    const pending = yield* Effect.forkChild(Effect.all(Array.from({ length: 100 }, () => increment(client)), { concurrency: "unbounded" }))
    // The servers stop before the first reply can arrive.
    while (s.ids.every((id) => counted(s, id) === 101)) yield* Effect.sleep(0.2)
    s.crash(...s.ids)
    yield* Effect.sleep(1000)
    s.expect(pending.pollUnsafe() === undefined, "the shutdown has interrupted increments")
    s.start(...s.ids)
    yield* increment(yield* s.client())
    yield* Fiber.join(pending)
    yield* reaches(s, 202)
  }),

  service("SM-8", "Snapshot: with a snapshot every 1,000 B, logs stay within 2,000 B, and the count survives a restart", 3, function*(s) {
    // In the measure of what is set.
    s.watch("the log measures at most 2,000 B", (id) => logSize(s.world.server(id).log) <= 2000)
    const client = yield* s.client()
    for (let i = 0; i < 100; i++) yield* increment(client)
    s.expect(s.ids.every((id) => s.snapshotBytes(id) > 0), "all servers have taken snapshots")
    s.crash(...s.ids)
    s.start(...s.ids)
    yield* increment(client)
    s.expect((yield* read(client)) === 101, "it is 101")
    yield* reaches(s, 101)
  }, { configuration: (usual) => ({ ...usual, maxRaftStateBytes: 1000 }) })
]
