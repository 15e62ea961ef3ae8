/**
 * The world of spec/Transactions.tla around the served functions: `ServeTransaction`, `Serve`, `Read`, `Restored`, the
 * coordinator and the rules of migration. It has no rule of the protocol.
 * An action maps a world to the worlds that may follow.
 */
import { isDeepStrictEqual } from "node:util"
import { partsOf } from "../../../src/client/CrossShard.ts"
import { livesOf, untilOf, valueOf } from "../../../src/kv/Map.ts"
import type { Operation, Swap } from "../../../src/kv/Map.ts"
import { withEnds } from "../../../src/kv/expiringKeys.ts"
import { Advance, deadline } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Config, Shard } from "../../../src/shards/Configs.ts"
import { Begin, RecoverIntent, RecoverRecord, Step, Wanted } from "../../../src/shards/Coordinator.ts"
import type { Coordinator, Event } from "../../../src/shards/Coordinator.ts"
import { BeginShardEpoch } from "../../../src/shards/Epochs.ts"
import {
  departuresOf,
  Forget,
  InitGroup,
  InitShard,
  Install,
  Reconfigure,
  replyTo,
  Serve,
  serves
} from "../../../src/shards/Group.ts"
import type { Content, Departure, Group, Piece } from "../../../src/shards/Group.ts"
import { Restored } from "../../../src/shards/Intents.ts"
import type { TransactionRequest, Vote } from "../../../src/shards/Intents.ts"
import { EmptyLedger, homeOf, slotOf, transactionId } from "../../../src/shards/Ledger.ts"
import type { Slot, Store, TransactionId } from "../../../src/shards/Ledger.ts"
import { ServeTransaction } from "../../../src/shards/Machine.ts"
import * as ShardDiff from "../../../src/shards/ShardDiff.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { resultOfRead } from "./ReadResult.ts"
import type { ReadResult } from "./ReadResult.ts"

export interface Cell {
  readonly value: string | null
  readonly expires: boolean
}

type ByName<A> = Readonly<Record<string, A>>

/** The constants of the same names in the specification. */
export interface Bounds {
  readonly operations: ByName<ReadonlyArray<Swap>>
  /** The clients that continue the session of another client, which they name. */
  readonly follows?: ByName<string> | undefined
  readonly shardOf: ByName<Shard>
  readonly initial: ByName<Cell>
}

export interface Sent {
  readonly type: Coordinator["phase"]
  readonly id: TransactionId
  readonly shard: Shard
}

export interface Reader {
  readonly got: ReadonlyArray<{ readonly version: string; readonly values: ByName<string | null> } | null>
  readonly checked: ReadonlyArray<Shard>
  readonly moments: ReadonlyArray<ByName<string | null>>
}

/** The migration of a shard from group 1 to group 2. */
export interface Move {
  readonly shard: Shard
  /** The content that was copied ahead. */
  readonly sent: Content
  /** Null until the source freezes the shard. It is kept without the shards that it serves, which are in `stores`. */
  readonly source: Group | null
  readonly target: Group
}

/** The fields are explained in `Init` of the specification. */
export interface TransactionsWorld {
  readonly stores: ReadonlyArray<Store>
  readonly calls: ByName<Swap | null>
  readonly machines: ByName<Coordinator | null>
  readonly net: ReadonlyArray<Sent>
  readonly results: ByName<"none" | "yes" | "no">
  readonly backup: Pick<TransactionsWorld, "stores" | "results"> | null
  readonly restored: boolean
  readonly move: Move | null
  readonly scanned: ReadResult | null
  readonly reader: Reader | null
}

type World = TransactionsWorld

/** A set as an array: each element once, in a fixed order. */
export const setOf = <A>(elements: ReadonlyArray<A>): ReadonlyArray<A> =>
  [...new Map(elements.map((one) => [canonical(one), one]))].sort(([a], [b]) => a < b ? -1 : 1).map(([, one]) => one)

export const byName = <A>(names: ReadonlyArray<string>, value: (name: string) => A): ByName<A> =>
  Object.fromEntries(names.map((name) => [name, value(name)]))

const clientsOf = ({ operations }: Bounds): ReadonlyArray<string> => Object.keys(operations)

const shardsOf = ({ shardOf }: Bounds): ReadonlyArray<Shard> => setOf(Object.values(shardOf))

const keysIn = ({ shardOf }: Bounds, s: Shard): ReadonlyArray<string> =>
  Object.keys(shardOf).filter((key) => shardOf[key] === s)

/** The slot of the client's requests, the same in every shard. */
export const slotOfClient = (bounds: Bounds, c: string): Slot => {
  const earlier = bounds.follows?.[c]
  if (earlier === undefined) return { session: clientsOf(bounds).indexOf(c) + 1, seq: 1 }
  const { seq, session } = slotOfClient(bounds, earlier)
  return { session, seq: seq + 1 }
}

/** The client whose transaction has this id, also after a restore has renamed it. */
export const clientOf = (bounds: Bounds, id: TransactionId): string =>
  clientsOf(bounds).find((c) => transactionId(homeOf(id), slotOfClient(bounds, c)) === id.replace(/r+$/, ""))!

const InitStore = (bounds: Bounds, s: Shard): Store => {
  const cells = keysIn(bounds, s).map((key) => ({ key, ...bounds.initial[key]! }))
  const session = { timeout: 9, used: 0, first: 1, replies: Table.empty }
  const data = Table.tableOf(cells.flatMap(({ key, value }) => value === null ? [] : [[key, value] as const]))
  const ends = Table.tableOf(cells.filter(({ expires }) => expires).map(({ key }) => [key, 0] as const))
  const sessions = Table.tableOf(clientsOf(bounds).map((_, n) => [n + 1, session] as const), deadline)
  return { kv: withEnds({ time: 0, data, sessions }, ends), ledger: EmptyLedger }
}

export const InitWorld = (bounds: Bounds): World => ({
  stores: shardsOf(bounds).map((s) => InitStore(bounds, s)),
  calls: byName(clientsOf(bounds), () => null),
  machines: byName([...clientsOf(bounds), "recovery"], () => null),
  net: [],
  results: byName(clientsOf(bounds), () => "none"),
  backup: null,
  restored: false,
  move: null,
  scanned: null,
  reader: null
})

// The map that clients are promised.

export const Absent: Cell = { value: null, expires: false }

export const writtenCell = (cell: Cell, swap: Swap, key: string): Cell => {
  const [given, life] = [new Map(swap.to).get(key), new Map(livesOf(swap)).get(key)]
  const value = given === undefined ? cell.value : given
  const keeps = life === null || (life === undefined && given === undefined)
  return value === null ? Absent : { value, expires: keeps && cell.expires }
}

export const Cells = (bounds: Bounds, w: World): ByName<Cell> =>
  byName(Object.keys(bounds.shardOf), (key) => {
    const store = w.stores[bounds.shardOf[key]! - 1]!
    const { data, ends = Table.empty } = Advance(store.kv, 0)
    const holders = Table.entries(store.ledger.intents).filter(([, { held }]) => held.some(([name]) => name === key))
    const isHeldExpiring = holders.some(([, { held }]) => held.some(([name, end]) => name === key && end === 0))
    const stored = { value: valueOf(data, key), expires: Table.get<string, number>(ends, key) === 0 || isHeldExpiring }
    const [id] = holders.find(([id]) => Table.get(w.stores[homeOf(id) - 1]!.ledger.records, id) !== undefined) ?? []
    return id === undefined ? stored : writtenCell(stored, w.calls[clientOf(bounds, id)]!, key)
  })

// What can happen to a world.

/** Whether no group serves the shard: its source has frozen it, and its target does not have it yet. */
export const isAway = ({ move }: World, s: Shard): boolean =>
  move?.shard === s && move.source !== null && !serves(move.target, 2, s)

const firstConfig = ({ stores }: World): Config => ({ num: 1, groups: [1, 2], holder: stores.map(() => 1) })

/** One group that serves all shards, except one that is away. */
const groupOf = (bounds: Bounds, w: World): Group => {
  const contents = w.stores.map((store, n) => [n + 1, { opened: clientsOf(bounds).length, ...store }] as const)
  const shards = Table.tableOf(contents.filter(([s]) => !isAway(w, s)))
  return { ...InitGroup(w.stores.length), config: firstConfig(w), shards }
}

const withStore = (w: World, s: Shard, { kv, ledger }: { kv: Store["kv"]; ledger?: Store["ledger"] }): World => ({
  ...w,
  stores: w.stores.with(s - 1, { kv, ledger: ledger! })
})

const partsIn = ({ shardOf }: Bounds, swap: Swap): ReadonlyMap<Shard, Swap> => partsOf(swap, (key) => shardOf[key]!)

const requestOf = (bounds: Bounds, w: World, { id, shard, type }: Sent): TransactionRequest => {
  const parts = partsIn(bounds, w.calls[clientOf(bounds, id)]!)
  const swap = parts.get(shard)!
  if (type === "prepare") return { type, id, slot: slotOf(id), swap, timeoutMs: 0 }
  if (type === "decide") return { type, id, swap, participants: [...parts.keys()].slice(0, -1) }
  return { type, id } as TransactionRequest
}

export const wantedBy = (m: Coordinator | null): ReadonlyArray<Sent> =>
  m === null ? [] : Wanted(m).map((shard) => ({ type: m.phase, id: m.id, shard }))

/** The world after the request's entry, and the reply. */
export const Deliver = (
  bounds: Bounds,
  w: World,
  sent: Sent
): { readonly world: World; readonly reply: Vote | "locked" | "away" } => {
  const { id, shard, type } = sent
  const { group, reply: said } = ServeTransaction(groupOf(bounds, w), 1, shard, 0, requestOf(bounds, w, sent))
  if (said.status === "WRONG_GROUP") return { world: w, reply: "away" }
  const reply = said.status === "VOTED" ? said.vote : "locked"
  const c = clientOf(bounds, id)
  // The ghost goes by the session alone, not by `voteIn`, which a mutant may have changed.
  const { seq, session } = slotOfClient(bounds, c)
  const replies = Table.get(w.stores[shard - 1]!.kv.sessions, session)?.replies
  const isFirst = (type === "prepare" || type === "decide") && replies !== undefined
    && Table.get(replies, seq) === undefined
  const result = isFirst && (reply === "no" || (reply === "yes" && type === "decide")) ? reply : w.results[c]!
  const world = withStore(w, shard, Table.get(group.shards, shard)!)
  return { world: { ...world, results: { ...w.results, [c]: result }, net: setOf([...w.net, sent]) }, reply }
}

const withMachine = (w: World, p: string, m: Coordinator): World => ({
  ...w,
  machines: { ...w.machines, [p]: p === "recovery" && m.phase === "done" ? null : m }
})

const Reported = (w: World, p: string, type: Event["type"], shard: Shard): World =>
  withMachine(w, p, Step(w.machines[p]!, { type, shard }))

type Action<Of> = (bounds: Bounds, w: World, of: Of) => ReadonlyArray<World>

/** A session is free for its next call once the caller has an outcome, although requests may still be under way. */
const isTurnOf = ({ follows }: Bounds, { calls, machines }: World, c: string): boolean => {
  const earlier = follows?.[c]
  return earlier === undefined || (calls[earlier] !== null && machines[earlier]?.outcome !== "pending")
}

/** A swap that only deletes all keys of its shard is sent as a clear, which must then have the effect of that swap. */
const commandFor = (bounds: Bounds, swap: Swap, s: Shard): Operation =>
  swap.from.length + livesOf(swap).length + untilOf(swap).length === 0
    && isDeepStrictEqual(setOf(swap.to), setOf(keysIn(bounds, s).map((key) => [key, null])))
    ? { op: "clear" }
    : swap

const Call: Action<string> = (bounds, w, c) =>
  w.calls[c] !== null || !isTurnOf(bounds, w, c) ? [] : bounds.operations[c]!.flatMap((swap) => {
    const participants = [...partsIn(bounds, swap).keys()]
    const home = participants.pop()!
    const slot = slotOfClient(bounds, c)
    const called = { ...w, calls: { ...w.calls, [c]: swap } }
    if (participants.length > 0) return [withMachine(called, c, Begin(transactionId(home, slot), participants))]
    const request = { type: "command", ...slot, first: slot.seq, operation: commandFor(bounds, swap, home) } as const
    const { group, says: [reply] } = Serve(groupOf(bounds, w), 1, { shard: home, time: 0, request })
    if (reply?.status !== "OK") return []
    const results = { ...w.results, [c]: reply.response === false ? "no" : "yes" } as const
    return [{ ...withStore(called, home, Table.get(group.shards, home)!), results }]
  })

const Hear: Action<string> = (bounds, w, p) =>
  w.machines[p]?.phase === "done" ? [Reported(w, p, "yes", 1)] : wantedBy(w.machines[p]!).flatMap((sent) => {
    const { reply, world } = Deliver(bounds, w, sent)
    return reply === "locked" || reply === "away" ? [] : [Reported(world, p, reply, sent.shard)]
  })

const Fail: Action<string> = (_, w, p) => {
  const wanted = wantedBy(w.machines[p]!)
  const lingering = { ...w, net: setOf([...w.net, ...wanted]) }
  return wanted.flatMap((sent) => [
    Reported(lingering, p, "timeout", sent.shard),
    Reported(lingering, p, "interrupt", sent.shard),
    ...w.net.some((one) => isDeepStrictEqual(one, sent)) ? [] : [Reported(w, p, "refused", sent.shard)]
  ])
}

const Late: Action<Shard> = (bounds, w, s) =>
  [...w.net, ...Object.values(w.machines).flatMap(wantedBy)]
    .filter(({ shard }) => shard === s)
    .map((sent) => Deliver(bounds, w, sent).world)
    .filter(({ stores }) => !isDeepStrictEqual(stores[s - 1], w.stores[s - 1]))

const Recover: Action<Shard> = (_, w, s) => {
  const { intents, records } = w.stores[s - 1]!.ledger
  return w.machines["recovery"] !== null ? [] : [
    ...Table.keys(intents).map((id) => RecoverIntent(id, s)),
    ...Table.entries(records).map(([id, participants]) => RecoverRecord(id, participants))
  ].map((m) => withMachine(w, "recovery", m))
}

const Pass: Action<Shard> = (bounds, w, s) => {
  if (isAway(w, s)) return []
  const group = groupOf(bounds, w)
  const pulsed = keysIn(bounds, s).map((key) => {
    const request = { type: "command", session: 0, seq: 1, first: 1, operation: { op: "delete", key } } as const
    return Serve(group, 1, { shard: s, time: 1, request })
  })
  return [ServeTransaction(group, 1, s, 1, { type: "convert" }), ...pulsed]
    .map((done) => withStore(w, s, Table.get(done.group.shards, s)!))
}

const EndSession: Action<Shard> = (_, w, s) => {
  const { kv, ledger } = w.stores[s - 1]!
  return isAway(w, s)
    ? []
    : Table.keys(kv.sessions).map((n) =>
      withStore(w, s, { ledger, kv: { ...kv, sessions: Table.remove(kv.sessions, n) } })
    )
}

const Backup: Action<string> = (_, w) =>
  w.backup !== null || w.restored ? [] : [{ ...w, backup: { stores: w.stores, results: w.results } }]

const inNewEpoch = (bounds: Bounds, store: Store): Content =>
  BeginShardEpoch({ opened: clientsOf(bounds).length, ...store }, 0)

const Restore: Action<string> = (bounds, w) => {
  if (w.backup === null) return []
  const stores = w.backup.stores
    .map((store) => Restored(inNewEpoch(bounds, store)))
    .map(({ kv, ledger }) => ({ kv, ledger: ledger! }))
  return [{ ...w, stores, results: w.backup.results, backup: null, restored: true, move: null }]
}

const Rebuild: Action<string> = (bounds, w) => {
  if (w.backup !== null || w.restored) return []
  const used = clientsOf(bounds).filter((c) => w.calls[c] !== null).map((c) => slotOfClient(bounds, c).session)
  const { results, stores: initial } = InitWorld(bounds)
  const stores = initial.map((store) => {
    const { kv } = inNewEpoch(bounds, store)
    return { ...store, kv: { ...kv, sessions: Table.removeAll(kv.sessions, used) } }
  })
  return [{ ...w, stores, results, restored: true, move: null }]
}

const StartRead: Action<string> = (_, w) =>
  w.reader !== null ? [] : [{ ...w, reader: { got: w.stores.map(() => null), checked: [], moments: [] } }]

const ReadShard: Action<Shard> = (bounds, w, s) => {
  if (w.reader === null || isAway(w, s)) return []
  const [store, keys, { checked, got }] = [w.stores[s - 1]!, keysIn(bounds, s), w.reader]
  const first = got[s - 1]!
  const seen = resultOfRead(store, store.kv.time, keys, first === null ? "versioned" : "version")
  if (seen.status !== "OK") return []
  const version = seen.version!
  if (first === null) {
    const values = Object.fromEntries(Table.entries(seen.values!))
    return [{ ...w, reader: { ...w.reader, got: got.with(s - 1, { version, values }) } }]
  }
  return got.includes(null) || first.version !== version
    ? []
    : [{ ...w, reader: { ...w.reader, checked: setOf([...checked, s]) } }]
}

const ScanShard: Action<Shard> = (_, w, s) => {
  const store = w.stores[s - 1]!
  return isAway(w, s) ? [] : [{ ...w, scanned: resultOfRead(store, store.kv.time, [], "scan") }]
}

// A shard migrates in two chunks. ShardedKV.ts has the network between the groups, and their leaders.

const nextConfig = (w: World, s: Shard): Config => {
  const config = firstConfig(w)
  return { ...config, num: 2, holder: config.holder.with(s - 1, 2) }
}

const chunkOf = ({ content, frozen, num, shard }: Departure, sent: Content, offset: number): Piece => {
  const { change } = ShardDiff.partsOf(sent, content, Infinity).next().value!
  return { shard, num, copy: 1, offset, done: frozen, change }
}

const Copy: Action<Shard> = (bounds, w, s) =>
  w.move !== null ? [] : departuresOf(groupOf(bounds, w), 1, nextConfig(w, s)).map((departure) => {
    const empty = Reconfigure(InitGroup(w.stores.length), 2, firstConfig(w)).group
    const target = Install(empty, 2, chunkOf(departure, InitShard, 0)).group
    return { ...w, move: { shard: s, sent: departure.content, source: null, target } }
  })

const Freeze: Action<Shard> = (bounds, w, s) => {
  if (w.move?.shard !== s || w.move.source !== null) return []
  const { group } = Reconfigure(groupOf(bounds, w), 1, nextConfig(w, s))
  return [{ ...w, move: { ...w.move, source: { ...group, shards: Table.empty } } }]
}

const InstallLast: Action<Shard> = (_, w, s) => {
  if (!isAway(w, s)) return []
  const [move, config] = [w.move!, nextConfig(w, s)]
  return departuresOf(move.source!, 1, config).map((departure) => {
    const target = Install(Reconfigure(move.target, 2, config).group, 2, chunkOf(departure, move.sent, 1)).group
    return { ...withStore(w, s, Table.get(target.shards, s)!), move: { ...move, target } }
  })
}

const DeleteCopy: Action<Shard> = (_, w, s) => {
  if (w.move?.shard !== s || w.move.source === null) return []
  if (replyTo(w.move.target, 2, { shard: s, num: 2, copy: 1, done: false }).status !== "ARRIVED") return []
  const source = Forget(w.move.source, s, 2).group
  return [{ ...w, move: source.leaving.length === 0 ? null : { ...w.move, source } }]
}

/** The ghost notes each state of the map that the reader's call overlaps. */
const Become = (bounds: Bounds, before: World, worlds: ReadonlyArray<World>): ReadonlyArray<World> => {
  const changed = worlds.filter((w) => !isDeepStrictEqual(w, before)).map((w) => {
    if (w.reader === null || before.reader?.checked.length === w.stores.length) return w
    const cells = Cells(bounds, w)
    const moments = setOf([...w.reader.moments, byName(Object.keys(cells), (key) => cells[key]!.value)])
    return { ...w, reader: { ...w.reader, moments } }
  })
  return changed.filter((w, n) => changed.findIndex((other) => isDeepStrictEqual(w, other)) === n)
}

export interface NamedAction {
  readonly name: string
  readonly of: "client" | "machine" | "shard" | "cluster"
  readonly spends?: string
  readonly outcomes: Action<string | Shard>
}

const action = <Of>(name: string, of: NamedAction["of"], next: Action<Of>, spends?: string): NamedAction => ({
  name,
  of,
  ...spends === undefined ? {} : { spends },
  outcomes: (bounds, w, one) => Become(bounds, w, next(bounds, w, one as Of))
})

/** The actions by their names in the specification, whose they are, and the budgets that they use up. */
export const Actions: ReadonlyArray<NamedAction> = [
  action("CallAction", "client", Call, "calls"),
  action("HearAction", "machine", Hear),
  action("FailAction", "machine", Fail, "failures"),
  action("LateAction", "shard", Late),
  action("RecoverAction", "shard", Recover, "undos"),
  action("PassAction", "shard", Pass, "passes"),
  action("EndSessionAction", "shard", EndSession, "endings"),
  action("BackupAction", "cluster", Backup, "restores"),
  action("RestoreAction", "cluster", Restore),
  action("RebuildAction", "cluster", Rebuild, "restores"),
  action("StartReadAction", "cluster", StartRead, "reads"),
  action("ReadAction", "shard", ReadShard),
  action("ScanAction", "shard", ScanShard, "reads"),
  action("CopyAction", "shard", Copy, "moves"),
  action("FreezeAction", "shard", Freeze),
  action("InstallAction", "shard", InstallLast),
  action("DeleteCopyAction", "shard", DeleteCopy)
]

export const actorsOf = (bounds: Bounds): Readonly<Record<NamedAction["of"], ReadonlyArray<string | Shard>>> => ({
  client: clientsOf(bounds),
  machine: [...clientsOf(bounds), "recovery"],
  shard: shardsOf(bounds),
  cluster: ["cluster"]
})
