/**
 * The replicated state of a group: the shards that it owns, its incoming shards and its outgoing shards. A shard is a
 * key-value store with its own sessions (`../kv/Sessions.ts`), so the state for exactly-once execution migrates with
 * the keys. Twin of spec/Group.tla.
 */
import type { Term } from "../raft/Server.ts"
import { keysOf } from "../kv/Map.ts"
import { withEnds, withRestore } from "../kv/expiringKeys.ts"
import { Advance, apply, deadline, InitKV } from "../kv/Sessions.ts"
import type { KV, Reply, Session, SessionId, Stamped, Time } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import { obstacleTo } from "./Access.ts"
import type { Obstacle } from "./Access.ts"
import { holderOf, InitConfig, shardsOf } from "./Configs.ts"
import type { Config, GroupId, Shard } from "./Configs.ts"
import { withWrites } from "./Intents.ts"
import { EmptyLedger, withChange } from "./Ledger.ts"
import type { Ledger, LedgerChange } from "./Ledger.ts"

/** What a shard amounts to. */
export interface Content {
  /** How many sessions ever began in it; the next one's id is the next number. */
  readonly opened: number
  readonly kv: KV
  /** Absent: the shard is not converted to intents, and its transactions use the lock protocol. */
  readonly ledger?: Ledger
}

export const InitShard: Content = { opened: 0, kv: InitKV }

/** A shard that is handed on, until it has arrived: since configuration `num`, to group `dest`. */
export interface Leaving {
  readonly shard: Shard
  readonly num: number
  readonly dest: GroupId
  readonly content: Content
}

/** What is here of a shard that comes: so many pieces of one copy. */
export interface Arriving {
  readonly copy: Term
  readonly pieces: number
  readonly content: Content
}

/** The fields are explained in `InitGroup` of the specification. */
export interface Group {
  readonly config: Config
  readonly shards: Table.Table<Shard, Content>
  readonly arriving: Table.Table<Shard, Arriving>
  /** By `num`, then by shard. */
  readonly leaving: ReadonlyArray<Leaving>
}

export const InitGroup = (shards: number): Group => ({
  config: InitConfig(shards),
  shards: Table.empty,
  arriving: Table.empty,
  leaving: []
})

/** What group `i` is to have by its configuration, and hasn't got yet. */
export const awaited = (g: Group, i: GroupId): ReadonlyArray<Shard> =>
  shardsOf(g.config.holder, i).filter((s) => Table.get(g.shards, s) === undefined)

/** Whether that shard is among them. */
const awaits = (g: Group, i: GroupId, s: Shard): boolean => holderOf(g.config, s) === i && Table.get(g.shards, s) === undefined

export const serves = (g: Group, i: GroupId, s: Shard): boolean =>
  Table.get(g.shards, s) !== undefined && g.config.groups.includes(i)

/** What has changed from one content of a shard to another, or a part of that. */
export interface Change {
  readonly opened: number
  readonly time: Time
  /** Keys with the values that they have by now; null: the key is gone. */
  readonly values: Table.Table<string, string | null>
  /** The values are the next slices of values that are too long for one piece (`withWholeValues`). */
  readonly appends?: true
  /** Their last moments; null: they last for ever by now. Absent: none has changed. */
  readonly ends?: Table.Table<string, Time | null>
  /** Those that are new or were used. None needs to be said to be gone, for it goes as time passes. */
  readonly sessions: Table.Table<SessionId, Session>
  /** Absent: the shard is not converted. */
  readonly ledger?: LedgerChange
  /** Absent: the shard was never restored from a backup (Epoch.Travels). */
  readonly epoch?: number
}

/**
 * The content after that, or after a part of it: it takes as long as that is large. No key goes here because its end is over: it may have
 * got another one since, and if it is gone, that is among what has changed (SKV.EndsTravel).
 */
export const joined = (content: Content, news: Change): Content => {
  let ends = content.kv.ends ?? Table.empty
  let { data, sessions, time } = Advance(withEnds(content.kv, Table.empty), news.time)
  for (const [key, value] of Table.walk(news.values)) data = value === null ? Table.remove(data, key) : Table.set(data, key, value)
  for (const [id, session] of Table.walk(news.sessions)) sessions = Table.set(sessions, id, session, deadline(session))
  for (const [key, end] of Table.walk(news.ends ?? Table.empty)) ends = end === null ? Table.remove(ends, key) : Table.set(ends, key, end, end)
  const ledger = news.ledger === undefined ? {} : { ledger: withChange(content.ledger ?? EmptyLedger, news.ledger) }
  const restored = news.epoch === undefined ? undefined : { epoch: news.epoch, offset: 0 }
  return { opened: news.opened, kv: withRestore(withEnds({ time, data, sessions }, ends), restored), ...ledger }
}

/**
 * What a read of a shard sees that is no entry of the log: nothing, unless the group serves the shard at that moment (SKV.Look). A copy
 * that is handed on may be old.
 */
export const Look = (g: Group, i: GroupId, s: Shard): KV | undefined => serves(g, i, s) ? Table.get(g.shards, s)!.kv : undefined

// The entries of the group's log: each yields the group after it, and what is said then.

export interface Done<Said> {
  readonly group: Group
  readonly says: ReadonlyArray<Said>
}

export const Done = <Said>(group: Group, says: ReadonlyArray<Said>): Done<Said> => ({ group, says })

/** A client's request for a shard, with the clock reading of the leader that put it into the log. */
export interface ShardRequest extends Stamped {
  readonly shard: Shard
}

/** The group has done nothing: it hasn't got the shard, or the keys can't be used. */
export type ShardReply = Reply | { readonly status: "WRONG_GROUP" } | Obstacle

/** A client's request. Ownership is decided here, where the log has its order, and nowhere before (SKV.AtApply). */
export const Serve = (g: Group, i: GroupId, entry: ShardRequest): Done<ShardReply> => {
  const content = Table.get(g.shards, entry.shard)
  // SKV.WrongGroup: no trace of it is left, so that the command can take effect elsewhere.
  if (content === undefined || !serves(g, i, entry.shard)) return Done(g, [{ status: "WRONG_GROUP" }])
  const { request } = entry
  // Session 0 never exists: its commands touch no key, and only let time pass.
  const keys = request.type === "command" && request.session > 0 ? keysOf(request.operation) : []
  // Txn.Locked: nor here, so that it can take effect later.
  const obstacle = obstacleTo(content, keys)
  if (obstacle !== undefined) return Done(g, [obstacle])
  const passed = Advance(content.kv, entry.time)
  const { kv, reply } = apply(passed, content.opened + 1, entry)
  const after = { ...content, opened: content.opened + (request.type === "open" ? 1 : 0), kv }
  const hasWritten = kv.data !== passed.data || kv.ends !== passed.ends
  if (after.ledger !== undefined && hasWritten) after.ledger = withWrites(after.ledger, keys)
  return Done({ ...g, shards: Table.set(g.shards, entry.shard, after) }, [reply])
}

/**
 * The next configuration. What is another's by it is frozen at this moment (SKV.Freeze), and offered until it has arrived.
 */
export const Reconfigure = (g: Group, i: GroupId, config: Config): Done<never> => {
  // SKV.OneByOne: what the group awaits belongs to the configuration that it is in.
  if (config.num !== g.config.num + 1 || awaited(g, i).length > 0) return Done(g, [])
  let { shards } = g
  const leaving = [...g.leaving]
  for (const [s, content] of Table.entries(g.shards)) {
    const dest = holderOf(config, s)!
    if (dest === i) continue
    shards = Table.remove(shards, s)
    leaving.push({ shard: s, num: config.num, dest, content })
  }
  // Shards that no group ever had.
  for (const s of shardsOf(config.holder, i)) if (holderOf(g.config, s) === null) shards = Table.set(shards, s, InitShard)
  return Done({ config, shards, arriving: g.arriving, leaving }, [])
}

/**
 * A piece of a shard that another group hands on. Pieces may come ahead of the configuration, while the other group still serves
 * the shard; the last one is sent when it doesn't any more.
 */
export interface Piece {
  readonly shard: Shard
  readonly num: number
  /** The term of the leader that sends it. */
  readonly copy: Term
  /** How many pieces of the copy come before it. */
  readonly offset: number
  /** Whether it is the last. */
  readonly done: boolean
  /** What it adds to them. */
  readonly change: Change
}

/** The news that a shard has arrived, in that configuration. */
export interface Arrival {
  readonly shard: Shard
  readonly num: number
}

/** Whether the group has, or had, the shard that it was to get in that configuration. */
export const hasArrived = (g: Group, i: GroupId, s: Shard, num: number): boolean =>
  num < g.config.num || (num === g.config.num && !awaits(g, i, s))

/** What is here of the shard when a piece of this copy comes. */
export const arrivingIn = (g: Group, s: Shard, copy: Term): Arriving => {
  const here = Table.get(g.arriving, s)
  // SKV.NewCopy: what a leader has sent, the next one doesn't know, and begins anew.
  return here === undefined || copy > here.copy ? { copy, pieces: 0, content: InitShard } : here
}

/** A piece of a shard. The shard is served once it is whole, whatever else is still under way. */
export const Install = (g: Group, i: GroupId, piece: Piece): Done<Arrival> => {
  const { change, copy, done, num, offset, shard: s } = piece
  const arrived = [{ shard: s, num }]
  // SKV.InstallOnce: a late copy; the source may not know yet that the shard has arrived.
  if (hasArrived(g, i, s, num)) return Done(g, arrived)
  // SKV.NotYet: it would make the shard whole in a configuration that the group hasn't heard of. It will come again.
  if (done && num > g.config.num) return Done(g, [])
  const before = arrivingIn(g, s, copy)
  // SKV.InOrder: one of an earlier copy, one that is here already, or one too early.
  if (copy !== before.copy || offset !== before.pieces) return Done(g, [])
  const content = joined(before.content, change)
  if (!done) return Done({ ...g, arriving: Table.set(g.arriving, s, { ...before, pieces: before.pieces + 1, content }) }, [])
  return Done({ ...g, arriving: Table.remove(g.arriving, s), shards: Table.set(g.shards, s, content) }, arrived)
}

/** A shard that the group handed on in that configuration has arrived: its copy can go (SKV.Forget). */
export const Forget = (g: Group, shard: Shard, num: number): Done<never> =>
  Done({ ...g, leaving: g.leaving.filter((l) => l.shard !== shard || l.num !== num) }, [])
