/** Redis's WATCH and EXEC on one key. Twin of spec/WatchedKeys.tla, which explains the fields and the steps. */
import type { Operation, Swap } from "../../../src/kv/Map.ts"
import { apply, InitKV } from "../../../src/kv/Sessions.ts"
import type { Applied, Command, Stamped } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { Conditional, HasSkipped, IsUnchanged, Proposed, Sight, WrittenBy } from "../../../src/kv/WatchedKeys.ts"
import type { Sighting, Version } from "../../../src/kv/WatchedKeys.ts"
import { commandOf } from "./commandOf.ts"

export interface WatchedKeysWorld {
  readonly log: ReadonlyArray<Stamped & { readonly name: string }>
  readonly applied: number
  readonly now: number
  readonly leader: string
  readonly tracked: Readonly<Record<string, { readonly version: Version; readonly noticed: number } | null>>
  readonly fresh: number
  readonly client: {
    readonly phase: "idle" | "watching" | "sending" | "done" | "failed"
    readonly seen: Sighting | null
    readonly seq: number
    readonly since: number
    readonly checked: number
  }
  readonly faulty: boolean
}

type World = WatchedKeysWorld

export const K = "watched"

const always = [null, "", "0"]

const swap = (from: Swap["from"], to: Swap["to"], lives: NonNullable<Swap["lives"]>): Swap => ({
  op: "swap",
  from,
  to,
  lives
})

export const Operations: Readonly<
  Record<string, { readonly operation: Operation; readonly when: ReadonlyArray<string | null> }>
> = {
  put: { operation: { op: "put", key: K, value: "0" }, when: always },
  append: { operation: { op: "append", key: K, value: "" }, when: always },
  add: { operation: { op: "add", key: K, value: "0" }, when: [null, "0"] },
  create: { operation: { op: "cas", key: K, from: null, to: "0" }, when: [null] },
  lock: { operation: { op: "lock", key: K, lease: 0 }, when: [null] },
  delete: { operation: { op: "delete", key: K }, when: ["", "0"] },
  remove: { operation: { op: "remove", keys: [K, "other"] }, when: ["", "0"] },
  clear: { operation: { op: "clear" }, when: ["", "0"] },
  get: { operation: { op: "get", key: K }, when: [] },
  expiring: { operation: swap([], [[K, "0"]], [[K, 0]]), when: always },
  expire: { operation: swap([], [], [[K, 0]]), when: ["", "0"] },
  exists: { operation: swap([], [], [[K, null]]), when: [] },
  setAndDelete: { operation: swap([], [[K, null]], []), when: always },
  compare: { operation: swap([[K, "0"]], [["other", "0"]], []), when: [] }
}

export const InitWorld = (servers: ReadonlyArray<string>, first: string): World => {
  const open = { time: 0, request: { type: "open", timeout: 9 }, name: "open" } as const
  return {
    log: [open, open, { time: 0, request: commandOf(2, 3, Operations[first]!.operation), name: first }],
    applied: 3,
    now: 0,
    leader: "s1",
    tracked: Object.fromEntries(servers.map((s) => [s, null])),
    fresh: 1,
    client: { phase: "idle", seen: null, seq: 0, since: 0, checked: 0 },
    faulty: false
  }
}

/** The numbers from `first` to `last`. */
export const range = (first: number, last: number): ReadonlyArray<number> =>
  Array.from({ length: Math.max(0, last - first + 1) }, (_, n) => first + n)

export const After = (w: World, n: number): Applied => apply(n === 1 ? InitKV : After(w, n - 1).kv, n, w.log[n - 1]!)

export const commandAt = (w: World, n: number): Command => w.log[n - 1]!.request as Command

const Log = (w: World, name: string, request: Command): World => ({
  ...w,
  log: [...w.log, { time: w.now, request, name }]
})

const Writes = (w: World, n: number): boolean => {
  const written = WrittenBy(After(w, n - 1).kv, commandAt(w, n), After(w, n).reply)
  return typeof written === "function" ? written(K) : written.includes(K)
}

const VersionAt = (w: World, s: string, n: number): Version | null => {
  const tracked = w.tracked[s]!
  return tracked && (HasSkipped(tracked.noticed, n) ? `${w.fresh}` : tracked.version)
}

const Keep = (w: World, s: string, version: Version, n: number): World => ({
  ...w,
  tracked: { ...w.tracked, [s]: { version, noticed: n } },
  fresh: version === `${w.fresh}` ? w.fresh + 1 : w.fresh
})

const Notice = (w: World, s: string, n: number): World =>
  w.tracked[s] === null ? w : Keep(w, s, Writes(w, n) ? `${w.fresh}` : VersionAt(w, s, n - 1)!, n)

/** The leader's read: what it sees, and the world in which it tracks the key. */
const read = (w: World): readonly [Sighting, World] => {
  const version = VersionAt(w, w.leader, w.applied) ?? `${w.fresh}`
  return [Sight(After(w, w.applied).kv, K, version), Keep(w, w.leader, version, w.applied)]
}

export interface Action {
  readonly name: string
  readonly spends?: "writes" | "repeats" | "ticks" | "sends" | "faults"
  readonly next: (w: World, by: string) => ReadonlyArray<World>
}

type Next = Action["next"]

const atLeader = (next: (w: World) => ReadonlyArray<World>): Next => (w, s) => s === w.leader ? next(w) : []

const WriteAction: Next = (w, name) => [Log(w, name, commandOf(2, w.log.length + 1, Operations[name]!.operation))]

const RepeatAction: Next = atLeader((w) =>
  range(3, w.log.length).map((n) => commandAt(w, n)).filter(({ session }) => session === 2)
    .map((command) => Log(w, "repeat", command))
)

const TickAction: Next = atLeader((w) => [{ ...w, now: w.now + 1 }])

const ApplyAction: Next = atLeader((w) =>
  w.applied < w.log.length ? [{ ...Notice(w, w.leader, w.applied + 1), applied: w.applied + 1 }] : []
)

const FollowAction: Next = (w, s) => {
  const tracked = w.tracked[s]!
  return s !== w.leader && tracked !== null && tracked.noticed < w.applied ? [Notice(w, s, tracked.noticed + 1)] : []
}

const ElectAction: Next = (w, s) =>
  s === w.leader
    ? []
    : range(w.applied, w.log.length).map((n) => ({ ...w, faulty: true, leader: s, log: w.log.slice(0, n) }))

const DisconnectAction: Next = (w, s) =>
  w.tracked[s] === null ? [] : [{ ...w, faulty: true, tracked: { ...w.tracked, [s]: null } }]

const WatchAction: Next = atLeader((w) => {
  if (w.client.phase !== "idle") return []
  const [seen, after] = read(w)
  return [{ ...after, client: { ...w.client, phase: "watching", seen, since: w.applied } }]
})

const CheckAction: Next = atLeader((w) => {
  const { applied, client } = w
  if (client.phase !== "watching") return []
  const [latest, after] = read(w)
  return IsUnchanged(client.seen!, latest)
    ? [{ ...after, client: { ...client, phase: "sending", seq: client.seq + 1, checked: applied } }]
    : [{ ...after, client: { ...client, phase: "failed" } }]
})

const SendAction: Next = atLeader((w) =>
  range(1, w.client.seq).map((seq) => {
    const proposed = Proposed(
      Conditional({ op: "swap", from: [], to: [[K, "0"]] }, [w.client.seen!]),
      () => VersionAt(w, w.leader, w.applied),
      () => range(w.applied + 1, w.log.length).some((n) => Writes(w, n))
    )
    return Log(w, "exec", commandOf(1, seq, proposed))
  })
)

const ReplyAction: Next = atLeader((w) => {
  const { applied, client } = w
  const response = Table.get(Table.get(After(w, applied).kv.sessions, 1)!.replies, client.seq)
  if (client.phase !== "sending" || response === undefined) return []
  return [{ ...w, client: { ...client, phase: response === true ? "done" : "watching" } }]
})

/** By their names in the specification, with the budgets that they use up. */
export const writeAction: Action = { name: "WriteAction", spends: "writes", next: WriteAction }

export const serverActions: ReadonlyArray<Action> = [
  { name: "RepeatAction", spends: "repeats", next: RepeatAction },
  { name: "TickAction", spends: "ticks", next: TickAction },
  { name: "ApplyAction", next: ApplyAction },
  { name: "FollowAction", next: FollowAction },
  { name: "ElectAction", spends: "faults", next: ElectAction },
  { name: "DisconnectAction", spends: "faults", next: DisconnectAction },
  { name: "WatchAction", next: WatchAction },
  { name: "CheckAction", next: CheckAction },
  { name: "SendAction", spends: "sends", next: SendAction },
  { name: "ReplyAction", next: ReplyAction }
]
