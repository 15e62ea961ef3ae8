/**
 * The TypeScript side of spec/LogTime.tla: one key with a TTL, in real time. The specification explains the model. Here
 * every entry is stamped and applied by a group's served machine, and pulses, chunks and reads come from served code.
 */
import { withEnds } from "../../../src/kv/expiringKeys.ts"
import { Anchored, MayStamp, Pulses, ReadingAt, Reset } from "../../../src/kv/LogTime.ts"
import type { Anchor } from "../../../src/kv/LogTime.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { valuesAt } from "../../../src/kv/Reads.ts"
import { InitKV, OpenSession } from "../../../src/kv/Sessions.ts"
import type { KV, Time } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Term } from "../../../src/raft/Server.ts"
import type { Config } from "../../../src/shards/Configs.ts"
import { withCarriedTime } from "../../../src/shards/Expiry.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupCommand, GroupState } from "../../../src/shards/Machine.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"

export interface Bounds {
  readonly ttl: number
  readonly rates: ReadonlyArray<number>
  readonly period: number
  readonly lag: number
  readonly horizon: number
}

/** What matters of a group's state. */
export interface Summary {
  readonly time: Time
  readonly has: boolean
  readonly shardTime: Time
  readonly ahead: Time
  readonly expiry: Time | null
}

export interface TimedServer {
  readonly state: Summary
  readonly backlog: ReadonlyArray<{ readonly state: Summary; readonly term: Term }>
  readonly elapsed: number
}

/** The variables of the specification. Groups and servers are numbered from 1. */
export interface TimeWorld {
  readonly last: ReadonlyArray<Summary>
  readonly servers: ReadonlyArray<TimedServer>
  readonly leader: number
  readonly chunk: { readonly time: Time; readonly expiry: Time | null } | null
  readonly now: number
  readonly age: number | null
  readonly excused: number
  readonly missed: boolean
}

const groups = [1, 2]
const serverIds = [1, 2, 3]
const [OwnTerm, OtherTerm] = [2, 1]

const GroupOf = (s: number): number => s === 3 ? 2 : 1
const LeaderOf = (w: TimeWorld, g: number): number => g === 2 ? 3 : w.leader
const serverOf = (w: TimeWorld, s: number): TimedServer => w.servers[s - 1]!
const lastOf = (w: TimeWorld, g: number): Summary => w.last[g - 1]!

const AnchorOf = (w: TimeWorld, s: number): Anchor => ({
  time: serverOf(w, s).state.time,
  clock: w.now - serverOf(w, s).elapsed
})
const ReadingOf = (w: TimeWorld, s: number): Time => ReadingAt(AnchorOf(w, s), w.now)
const WithAnchor = (server: TimedServer, anchor: Anchor, clock: number): TimedServer => ({
  ...server,
  elapsed: ReadingAt(anchor, clock) - server.state.time
})

const WithoutShard = (time: Time): Summary => ({ time, has: false, shardTime: 0, ahead: 0, expiry: null })

// From summaries to the served machine's states, and back.

const [shard, key] = [1, "k"]
const machines = groups.map((g) => groupMachine(g, 1))
/** Configuration `g` gives the shard to group `g`. */
const configOf = (g: number): Config => ({ num: g, groups, holder: [g] })
const { sessions } = OpenSession(InitKV, 1, 1_000_000).kv

const kvOf = (time: Time, expiry: Time | null): KV =>
  expiry === null
    ? { time, data: Table.empty, sessions }
    : withEnds({ time, data: Table.tableOf([[key, "v"]]), sessions }, Table.tableOf([[key, expiry]], (end) => end))

const expiryIn = ({ ends }: KV): Time | null => ends === undefined ? null : Table.get(ends, key) ?? null

const stateOf = (g: number, { ahead, expiry, has, shardTime, time }: Summary): GroupState => ({
  ...machines[g - 1]!.init,
  time,
  config: configOf(has ? g : 2),
  shards: has ? Table.tableOf([[shard, { opened: 1, kv: kvOf(shardTime, expiry) }]]) : Table.empty,
  ahead: Table.tableOf([[shard, ahead]])
})

const summaryOf = ({ ahead, shards, time }: GroupState): Summary => {
  const kv = Table.get(shards, shard)?.kv
  return kv === undefined
    ? WithoutShard(time)
    : { time, has: true, shardTime: kv.time, ahead: Table.get(ahead, shard)!, expiry: expiryIn(kv) }
}

/** The state after the whole log and this request, which the leader stamps now. */
const after = (w: TimeWorld, g: number, request: GroupCommand): GroupState => {
  const { apply, encode } = machines[g - 1]!
  const s = LeaderOf(w, g)
  const { state } = serverOf(w, s)
  const value = encode(request, ReadingOf(w, s) - state.time, stateOf(g, state))
  return apply(stateOf(g, lastOf(w, g)), 1, { type: "command", term: OwnTerm, value }).state
}

const command = (operation: Operation): GroupCommand => ({
  type: "serve",
  shard,
  request: { type: "command", session: 1, seq: 1, first: 1, operation }
})

// Reads.

type Result = "gone" | "overdue" | "there"

const Read = (w: TimeWorld, s: number): Result => {
  const { ahead, expiry, shardTime } = serverOf(w, s).state
  const values = valuesAt(kvOf(shardTime, expiry), ReadingOf(w, s) + ahead, [key], "values")
  return values === "overdue" ? values : values[0] === null ? "gone" : "there"
}

const Serves = (w: TimeWorld, s: number): boolean =>
  w.age !== null && serverOf(w, s).backlog.length === 0 && serverOf(w, s).state.has

const Finds = (w: TimeWorld, s: number, result: Result): boolean => Serves(w, s) && Read(w, s) === result

const SomeRead = (w: TimeWorld, result: Result): boolean => serverIds.some((s) => Finds(w, s, result))

/** The servers at which a read has this result. */
export const readersOf = (w: TimeWorld, result: Result): ReadonlyArray<number> =>
  serverIds.filter((s) => Finds(w, s, result))

// Actions.

type Action = (bounds: Bounds, w: TimeWorld, of: number) => ReadonlyArray<TimeWorld>

const Propose = ({ lag }: Bounds, w: TimeWorld, g: number, next: GroupState): ReadonlyArray<TimeWorld> => {
  const leader = LeaderOf(w, g)
  if (!MayStamp(OwnTerm, serverOf(w, leader).backlog[0]?.term ?? OwnTerm)) return []
  if (serverIds.some((s) => GroupOf(s) === g && serverOf(w, s).backlog.length >= lag)) return []
  const state = summaryOf(next)
  const servers = serverIds.map((s): TimedServer => {
    const server = serverOf(w, s)
    const term = s === leader ? OwnTerm : OtherTerm
    return GroupOf(s) === g ? { ...server, backlog: [...server.backlog, { state, term }] } : server
  })
  return [{ ...w, last: w.last.with(g - 1, state), servers }]
}

const duePulses = ({ period }: Bounds, w: TimeWorld, g: number): ReadonlyArray<{ readonly pulse: GroupCommand }> => {
  const s = LeaderOf(w, g)
  const { backlog, state } = serverOf(w, s)
  if (backlog.length > 0) return []
  return Pulses(machines[g - 1]!.expiry!.earliest(stateOf(g, state)), state.time, ReadingOf(w, s), period)
}

const InNewTerm = (server: TimedServer): TimedServer => ({
  ...server,
  backlog: server.backlog.map(({ state }) => ({ state, term: OtherTerm }))
})

const SetAction: Action = (bounds, w, g) => {
  if (w.age !== null || !lastOf(w, g).has) return []
  const set = command({ op: "swap", from: [], to: [[key, "v"]], lives: [[key, bounds.ttl]] })
  return Propose(bounds, { ...w, age: 0 }, g, after(w, g, set))
}

const writing = (request: GroupCommand): Action => (bounds, w, g) =>
  lastOf(w, g).has ? Propose(bounds, w, g, after(w, g, request)) : []

const PulseAction: Action = (bounds, w, g) =>
  duePulses(bounds, w, g).flatMap(({ pulse }) => Propose(bounds, w, g, after(w, g, pulse)))

const FreezeAction: Action = (bounds, w, g) => {
  if (g !== 1 || w.age === null || !lastOf(w, g).has) return []
  const state = after(w, g, { type: "reconfigure", config: configOf(2) })
  const { kv } = withCarriedTime(state, { ...state.leaving[0]!, frozen: true }).content
  return Propose(bounds, { ...w, chunk: { time: kv.time, expiry: expiryIn(kv) } }, g, state)
}

const InstallAction: Action = (bounds, w, g) => {
  if (g !== 2 || w.chunk === null || serverOf(w, w.leader).state.has) return []
  const { data, ends = Table.empty, time } = kvOf(w.chunk.time, w.chunk.expiry)
  const change = { opened: 1, time, values: data, ends, sessions }
  const state = after(w, g, { type: "install", piece: { shard, num: 2, copy: 1, offset: 0, done: true, change } })
  return Propose(bounds, { ...w, chunk: null }, g, state)
}

const ApplyAction: Action = (_, w, s) => {
  const server = serverOf(w, s)
  const [next, ...backlog] = server.backlog
  if (next === undefined) return []
  const led = s === LeaderOf(w, GroupOf(s)) ? OwnTerm : 0
  const anchor = Anchored(AnchorOf(w, s), { type: "command", term: next.term }, led, next.state.time, w.now)
  return [{
    ...w,
    servers: w.servers.with(s - 1, WithAnchor({ ...server, state: next.state, backlog }, anchor, w.now))
  }]
}

const ElectAction: Action = (_, w, s) => {
  if (GroupOf(s) !== 1 || s === w.leader) return []
  const server = serverOf(w, s)
  const anchor = Anchored(AnchorOf(w, s), { type: "noop", term: OwnTerm }, OwnTerm, server.state.time, w.now)
  const deposed = w.servers.with(w.leader - 1, InNewTerm(serverOf(w, w.leader)))
  return [{ ...w, leader: s, servers: deposed.with(s - 1, WithAnchor(server, anchor, w.now)) }]
}

const RestartAction: Action = ({ period }, w, s) => {
  if (!lastOf(w, GroupOf(s)).has) return []
  const server = serverOf(w, s)
  const servers = w.servers.with(s - 1, WithAnchor(InNewTerm(server), Reset(server.state.time, w.now), w.now))
  return [{ ...w, servers, excused: w.age === null ? 0 : w.excused + period }]
}

const TickAction: Action = (bounds, w, ticks) => {
  if (w.now + ticks > bounds.horizon || groups.some((g) => duePulses(bounds, w, g).length > 0)) return []
  const later = (s: number): ReadonlyArray<TimedServer> =>
    (lastOf(w, GroupOf(s)).has || serverOf(w, s).state.has ? bounds.rates : [0]).map((rate) =>
      WithAnchor(serverOf(w, s), AnchorOf(w, s), w.now + ticks * rate)
    )
  const isInFlight = w.chunk !== null || w.servers.some(({ backlog }) => backlog.length > 0)
  const passed = {
    ...w,
    now: w.now + ticks,
    age: w.age === null ? null : w.age + ticks,
    excused: w.age !== null && isInFlight ? w.excused + ticks : w.excused
  }
  return later(1).flatMap((a) => later(2).flatMap((b) => later(3).map((c) => ({ ...passed, servers: [a, b, c] }))))
}

export interface NamedAction {
  readonly name: string
  /** The values of its parameter. */
  readonly of: ReadonlyArray<number>
  readonly spends?: "writes" | "elections" | "restarts" | "moves"
  readonly outcomes: Action
}

/** Every action notes whether a client could have seen the key gone before it. */
const observing = (action: Action): Action => (bounds, w, of) =>
  action(bounds, w, of).map((next) => ({ ...next, missed: w.missed || SomeRead(w, "gone") }))

const unobserved: ReadonlyArray<NamedAction> = [
  { name: "SetAction", of: [1], outcomes: SetAction },
  { name: "TouchAction", of: groups, spends: "writes", outcomes: writing(command({ op: "get", key })) },
  {
    name: "OtherAction",
    of: groups,
    spends: "writes",
    outcomes: writing({ type: "forget", arrival: { shard, num: 0 } })
  },
  { name: "PulseAction", of: groups, outcomes: PulseAction },
  { name: "FreezeAction", of: [1], spends: "moves", outcomes: FreezeAction },
  { name: "InstallAction", of: [2], outcomes: InstallAction },
  { name: "ApplyAction", of: serverIds, outcomes: ApplyAction },
  { name: "ElectAction", of: [1, 2], spends: "elections", outcomes: ElectAction },
  { name: "RestartAction", of: serverIds, spends: "restarts", outcomes: RestartAction },
  { name: "TickAction", of: [1], outcomes: TickAction }
]

/** The actions of the specification's `Next`. */
export const actions: ReadonlyArray<NamedAction> = unobserved.map((one) => ({
  ...one,
  outcomes: observing(one.outcomes)
}))

const InitState = (g: number): Summary =>
  g === 1 ? { ...WithoutShard(0), has: true, shardTime: 5, ahead: 5 } : WithoutShard(0)

export const InitWorld: TimeWorld = {
  last: groups.map(InitState),
  servers: serverIds.map((s) => ({ state: InitState(GroupOf(s)), backlog: [], elapsed: 0 })),
  leader: 1,
  chunk: null,
  now: 0,
  age: null,
  excused: 0,
  missed: false
}

// What must hold.

type Property = Predicate<TimeWorld, never, null>

const state = (name: string, holds: (w: TimeWorld) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

export const properties = ({ rates, ttl }: Pick<Bounds, "rates" | "ttl">): ReadonlyArray<Property> => [
  state("NeverEarly", (w) => !SomeRead(w, "gone") || rates.some((rate) => w.age! * rate > ttl)),
  state("NeverBack", (w) => !w.missed || !SomeRead(w, "there")),
  state("NeverLate", (w) => !SomeRead(w, "there") || w.age! <= ttl + w.excused),
  state("EventuallyGone", (w) => w.last.every(({ expiry }) => expiry === null || w.age! <= ttl + w.excused + 1))
]

/** What a model must reach, by name. */
export const sometimes: ReadonlyMap<string, Property> = new Map<string, Property>(([
  state("KeyExpires", (w) => SomeRead(w, "gone")),
  state("KeyExpiresAfterMove", (w) => Serves(w, 3) && Read(w, 3) === "gone"),
  state("ReadersDisagree", (w) => SomeRead(w, "there") && SomeRead(w, "overdue")),
  state("NewLeaderWaits", (w) => serverOf(w, w.leader).backlog[0]?.term === OtherTerm),
  {
    name: "CheckpointIsWritten",
    reads: "step",
    holds: ({ after, label }) => label.startsWith("PulseAction") && after.last.some(({ expiry }) => expiry !== null)
  },
  {
    name: "ReadingIsSetBack",
    reads: "step",
    holds: ({ after, before, label }) =>
      label.startsWith("ApplyAction") && serverIds.some((s) => ReadingOf(after, s) < ReadingOf(before, s))
  }
] satisfies ReadonlyArray<Property>).map((predicate) => [predicate.name, predicate]))
