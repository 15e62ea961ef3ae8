// Goal: a copy runs at full speed unless it delays clients, and then takes at most a tenth of their time.
// Method: the served migration code between logs in memory, on virtual time (InMemoryGroups.ts).
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import * as Table from "../../../../src/kv/Table.ts"
import type { Shard } from "../../../../src/shards/Configs.ts"
import type { ShardMessage } from "../../../../src/shell/shards/ShardMessages.ts"
import { InMemoryGroups, latency } from "./InMemoryGroups.ts"
import type { LogInMemory } from "./InMemoryGroups.ts"

const chunks = 40
const value = "x".repeat(256 * 1024)
const roundTripMs = latency.log + 2 * latency.mail

const write = (log: LogInMemory, shard: Shard): void => {
  expect(log.enter({ type: "serve", shard, request: { type: "open", timeout: 1e9 } }).status).toBe("OPENED")
}

const until = (holds: () => boolean): Effect.Effect<void> =>
  Effect.suspend(() => holds() ? Effect.void : Effect.andThen(Effect.sleep(1), until(holds)))

interface Scenario {
  readonly setUp?: (groups: InMemoryGroups) => void
  /** A client does this every `everyMs` milliseconds. */
  readonly client?: (groups: InMemoryGroups) => void
  readonly everyMs?: number
  /** Group 1 leaves, so that two shards go to two groups. By default, shard 1 moves to group 2. */
  readonly leave?: boolean
}

/** Groups 1, 2 and 3 have shards 1 and 2, 3, and 4. Returns the time per chunk, in round trips, and the log entries. */
const migrate = ({ client = () => {}, everyMs = 2, leave = false, setUp = () => {} }: Scenario) => {
  const groups = new InMemoryGroups(3)
  const [one, two] = [groups.logs.get(1)!, groups.logs.get(2)!]
  let durationMs = Infinity
  groups.run(Effect.gen(function*() {
    groups.wish({ type: "join", groups: [1, 2, 3] })
    yield* until(() => [...groups.logs.values()].every(({ state }) => state.config.num === 1))
    for (const shard of [1, 2]) write(one, shard)
    for (let seq = 1; seq <= chunks; seq++) {
      const operation = { op: "put", key: `${seq}`, value } as const
      const request = { type: "command", session: 1, seq, first: seq, operation } as const
      one.enter({ type: "serve", shard: leave ? 1 + seq % 2 : 1, request })
    }
    setUp(groups)
    yield* Effect.forkChild(Effect.forever(Effect.map(Effect.sleep(everyMs), () => client(groups))))
    groups.wish(leave ? { type: "leave", groups: [1] } : { type: "move", shard: 1, group: 2 })
    yield* until(() => groups.words.some(({ type }) => type === "piece"))
    const start = yield* Clock.currentTimeMillis
    yield* until(() => one.state.config.num === 2)
    durationMs = (yield* Clock.currentTimeMillis) - start
    yield* until(() => one.state.leaving.length === 0)
  }))
  expect(Table.get(two.state.shards, 1)?.kv.data.size).toBe(leave ? chunks / 2 : chunks)
  const installs = two.entries.filter(({ type }) => type === "install").length
  return { roundTrips: durationMs / chunks / roundTripMs, installs }
}

const writesTo = (group: number, shard: Shard) => (groups: InMemoryGroups) => write(groups.logs.get(group)!, shard)

test.each<readonly [string, Scenario]>([
  ["no client", {}],
  ["writes only to the migrating shard", { client: writesTo(1, 1) }],
  ["writes to a group on other servers", { client: writesTo(3, 4) }],
  ["a request every 200 ms", { client: writesTo(1, 2), everyMs: 200 }]
])("a copy is hardly throttled with %s", (_, scenario) => {
  expect(migrate(scenario).roundTrips).toBeLessThan(1)
})

const readsAtSource = ({ handovers }: InMemoryGroups): void =>
  handovers.get("s11")!.replica.readThen("lease", () => 0, () => {})
const readsAtTarget = ({ handovers }: InMemoryGroups) =>
  handovers.get("s21")!.replica.readThen("lease", () => 0, () => {})

test.each<readonly [string, Scenario]>([
  ["writes to the source", { client: writesTo(1, 2) }],
  ["writes to the target", { client: writesTo(2, 3) }],
  ["reads at the source", { client: readsAtSource }],
  ["reads at the target", { client: readsAtTarget }],
  ["writes to a group that has a follower in the source's process", {
    setUp: ({ logs, traffic }) => traffic.get("s11")!.watch(3, logs.get(3)!.replicaOf("s32")),
    client: writesTo(3, 4)
  }]
])("a copy takes a tenth of the time with %s", (_, scenario) => {
  const { roundTrips } = migrate(scenario)
  expect(roundTrips).toBeGreaterThan(9.5)
  expect(roundTrips).toBeLessThan(11)
})

test("the copies to several targets share one throttle", () => {
  // Two chunks are in flight at a time, one to each target.
  expect(migrate({ client: readsAtSource, leave: true }).roundTrips).toBeGreaterThan(9.5 / 2)
})

test("on a link that is slower than the first timeout, no chunk is resent", () => {
  const { installs } = migrate({ setUp: (groups) => groups.delayMs = () => 150 })
  // The sessions and the last round have a chunk each.
  expect(installs).toBe(chunks + 2)
})

test("a chunk that overtakes another is not resent", () => {
  let groups: InMemoryGroups | undefined
  const delayMs = (word: ShardMessage): number => word.type === "piece" && word.piece.offset % 4 === 1 ? 6 : 1
  migrate({ setUp: (started) => (groups = started).delayMs = delayMs })
  const offsets = groups!.words.flatMap((word) => word.type === "piece" && !word.piece.done ? [word.piece.offset] : [])
  expect(offsets).toEqual([...new Set(offsets)])
})
