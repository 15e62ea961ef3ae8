/**
 * The model of a sharded cluster and of clients with sessions, which refines KV. Twin of spec/ShardedKV.tla, whose
 * comments explain the omissions. An action maps a state to its successors.
 */
import { isDeepStrictEqual } from "node:util"
import { commandOf, Hear, InitClient, Invoke } from "../../../src/kv/Client.ts"
import type { Client } from "../../../src/kv/Client.ts"
import { keysOf } from "../../../src/kv/Map.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { deadline } from "../../../src/kv/Sessions.ts"
import type { Reply, Request, Session, SessionId, Time } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Term } from "../../../src/raft/Server.ts"
import type { ReadKind } from "../../../src/shards/Access.ts"
import type { Config, GroupId, Shard } from "../../../src/shards/Configs.ts"
import { keepingEpoch } from "../../../src/shards/Epochs.ts"
import type { GroupEpoch } from "../../../src/shards/Epochs.ts"
import {
  departuresOf,
  Forget,
  InitGroup,
  InitShard,
  Install,
  Look,
  Reconfigure,
  replyTo,
  Serve
} from "../../../src/shards/Group.ts"
import type {
  Arrival,
  Change,
  Content,
  Departure,
  Group,
  Inquiry,
  InstallReply,
  Leaving,
  Piece
} from "../../../src/shards/Group.ts"
import { answersFor, Claim, isNamed, joins, MayTake, Skip } from "../../../src/shards/GroupIdentity.ts"
import type { Identity } from "../../../src/shards/GroupIdentity.ts"
import { withLedgers } from "../../../src/shards/Machine.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { ReadKinds, resultOfRead } from "./ReadResult.ts"
import type { ReadResult } from "./ReadResult.ts"

export type ClientId = string

export type Mail =
  | { readonly type: "Request"; readonly source: ClientId; readonly shard: Shard; readonly request: Request }
  | { readonly type: "Reply"; readonly dest: ClientId; readonly shard: Shard; readonly reply: Reply }
  | { readonly type: "Offer"; readonly dest: GroupId } & Piece
  | { readonly type: "Arrived"; readonly shard: Shard; readonly num: number }
  | { readonly type: "ChunkReply"; readonly reply: InstallReply } & Inquiry
  | {
    readonly type: "Seen"
    readonly shard: Shard
    readonly key: string
    readonly kind: ReadKind
    readonly time: Time
    readonly result: ReadResult
  }

type RequestMail = Extract<Mail, { type: "Request" }>

/** What was sent of a shard that is copied for configuration `num`: how many pieces, and what they amount to. */
interface Sent {
  readonly shard: Shard
  readonly num: number
  readonly pieces: number
  readonly content: Content
}

export interface Leader {
  /** By `num`, then by shard. */
  readonly sent: ReadonlyArray<Sent>
}

/** One log of a group, and the configuration to which it has last skipped. */
export interface Log {
  readonly group: Group
  readonly since: number
}

/** The logs that have had one number. The fields are explained in `InitLogs` of the specification. */
export interface Logs {
  readonly owners: ReadonlyArray<Identity | null>
  readonly since: number
  readonly former: ReadonlyArray<Log>
}

export interface ShardedWorld {
  /** Those that the controller has decided, as far as any group has heard. */
  readonly configs: ReadonlyArray<Config>
  /** From group 1 on. */
  readonly groups: ReadonlyArray<Group & GroupEpoch>
  readonly logs: ReadonlyArray<Logs>
  /** By client, and by shard from 1: a session with each. */
  readonly clients: Readonly<Record<ClientId, ReadonlyArray<Client>>>
  /** From group 1 on, by number from 1: what a term's leader knows that no log has. */
  readonly terms: ReadonlyArray<ReadonlyArray<Leader>>
  /** A set, in canonical order. */
  readonly messages: ReadonlyArray<Mail>
}

/** What may still happen, in a model. */
export interface Left {
  readonly opens: number
  readonly calls: number
  /** Of shards that are still served, and of what has changed since. */
  readonly copies: number
  /** Changes of leaders. */
  readonly terms: number
  /** Groups that start again empty. */
  readonly recreations: number
  /** Absent: no read bypasses the log. */
  readonly reads?: number
  /** Steps of spec/ChunkReplies.tla. Absent: the model does not use that module. */
  readonly inquiries?: number
}

/** What bounds a model; the constants of the same names in the specification. */
export interface Bounds {
  /** How many. */
  readonly groups: number
  readonly shards: number
  /** What each client may ask for. */
  readonly operations: Readonly<Record<ClientId, ReadonlyArray<Operation>>>
  readonly shardOf: Readonly<Record<string, Shard>>
  readonly timeout: Time
  readonly clock: ReadonlyArray<Time>
  /** By number, from 1: the configurations that may have it. */
  readonly plan: ReadonlyArray<ReadonlyArray<Config>>
  readonly pieces: 1 | 2
  /** Groups that do nothing. */
  readonly down: ReadonlyArray<GroupId>
  /** Absent: the cluster is an older one. */
  readonly epoch?: number
}

const InitLeader: Leader = { sent: [] }

export const InitWorld = ({ epoch, groups, operations, plan, shards }: Bounds): ShardedWorld => ({
  configs: [],
  groups: Array.from({ length: groups }, () => ({ ...InitGroup(shards), ...epoch !== undefined && { epoch } })),
  logs: Array.from({ length: groups }, () => ({ owners: plan.map(() => null), since: 0, former: [] })),
  clients: Object.fromEntries(
    Object.keys(operations).map((c) => [c, Array.from({ length: shards }, () => InitClient)])
  ),
  terms: Array.from({ length: groups }, () => [InitLeader]),
  messages: []
})

/** The identity of the present log. */
export const identityOf = (l: Logs): Identity => l.former.length + 1

export const Ask = (source: ClientId, shard: Shard, request: Request): Mail => ({
  type: "Request",
  source,
  shard,
  request
})

export const Answer = (dest: ClientId, shard: Shard, reply: Reply): Mail => ({ type: "Reply", dest, shard, reply })

export const Arrived = (shard: Shard, num: number): Mail => ({ type: "Arrived", shard, num })

export const Seen = (shard: Shard, key: string, kind: ReadKind, time: Time, result: ReadResult): Mail => ({
  type: "Seen",
  shard,
  key,
  kind,
  time,
  result
})

/** Worlds have most of their values in common: what is made of one is kept for the next. */
const remembered = <A extends object, B>(make: (value: A) => B): (value: A) => B => {
  const known = new WeakMap<A, B>()
  return (value) => {
    const found = known.get(value) ?? make(value)
    known.set(value, found)
    return found
  }
}

/** What the leader has sent of a shard that leaves. */
export const sentOf = (leader: Leader, l: Leaving): Sent =>
  leader.sent.find(({ num, shard }) => shard === l.shard && num === l.num)
    ?? { shard: l.shard, num: l.num, pieces: 0, content: InitShard }

/** All that has changed, in one part. (A world that was read shares nothing, so that its sessions look changed.) */
const changed = (before: Content, after: Content): Change => {
  const { change } = partsOf(before, after, Infinity).next().value!
  const sessions = Table.entries<SessionId, Session>(change.sessions).filter(([id, session]) =>
    !isDeepStrictEqual(session, Table.get(before.kv.sessions, id))
  )
  return { ...change, sessions: Table.tableOf(sessions, deadline) }
}

/** The rest of a shard that leaves, piece by piece, from the leader of that term. `done`: there is no more to come. */
export const Offers = (bounds: Bounds, leader: Leader, term: Term, l: Leaving, done: boolean): ReadonlyArray<Mail> => {
  const { dest, num, shard } = l
  const sent = sentOf(leader, l)
  const change = changed(sent.content, l.content)
  const offer = (n: number, last: boolean, part: Change): Mail => ({
    type: "Offer",
    dest,
    shard,
    num,
    copy: term,
    offset: sent.pieces + n,
    done: last,
    change: part
  })
  return bounds.pieces === 1
    ? [offer(0, done, change)]
    : [offer(0, false, { ...change, sessions: Table.empty }), offer(1, done, { ...change, values: Table.empty })]
}

const handing = remembered((bounds: Bounds) =>
  remembered((content: Content) =>
    remembered((leaders: ReadonlyArray<Leader>) => {
      const known: Record<string, ReadonlyArray<Mail>> = {}
      return ({ dest, frozen, num, shard }: Departure): ReadonlyArray<Mail> =>
        known[`${shard} ${num} ${dest} ${frozen}`] ??= leaders.flatMap((leader, n) =>
          Offers(bounds, leader, n + 1, { shard, num, dest, content }, frozen)
        )
    })
  )
)

/** What these leaders of group `i` say of the shards that it hands on. */
const Handing = (bounds: Bounds, group: Group, i: GroupId, leaders: ReadonlyArray<Leader>): ReadonlyArray<Mail> =>
  departuresOf(group, i, group.config).flatMap((l) => handing(bounds)(l.content)(leaders)(l))

const textOf = remembered(canonical)

/** The set with these, too; itself, when it has them. */
export const union = (messages: ReadonlyArray<Mail>, more: ReadonlyArray<Mail>): ReadonlyArray<Mail> => {
  const all = new Map(messages.map((m) => [textOf(m), m]))
  for (const m of more) if (!all.has(textOf(m))) all.set(textOf(m), m)
  return all.size === messages.length ? messages : [...all].sort(([a], [b]) => a < b ? -1 : 1).map(([, m]) => m)
}

type Action<Id> = (bounds: Bounds, w: ShardedWorld, id: Id) => ReadonlyArray<ShardedWorld>

/** Group `i` has applied an entry of its log, says something, and offers what it hands on. */
const Apply = (
  bounds: Bounds,
  w: ShardedWorld,
  i: GroupId,
  group: Group,
  says: ReadonlyArray<Mail>
): ReadonlyArray<ShardedWorld> => {
  if (bounds.down.includes(i)) return []
  const messages = union(w.messages, [...says, ...Handing(bounds, group, i, w.terms[i - 1]!)])
  return messages === w.messages && isDeepStrictEqual(group, w.groups[i - 1])
    ? []
    : [{ ...w, groups: w.groups.with(i - 1, group), messages }]
}

/** The log of group `i` has a client's request. */
const TakeRequest = (
  bounds: Bounds,
  w: ShardedWorld,
  i: GroupId,
  m: RequestMail,
  time: Time
): ReadonlyArray<ShardedWorld> => {
  const { group, says } = Serve(w.groups[i - 1]!, i, { shard: m.shard, time, request: m.request })
  return Apply(
    bounds,
    w,
    i,
    group,
    says.flatMap((reply) => "session" in reply ? [Answer(m.source, m.shard, reply)] : [])
  )
}

const requests = (type: Request["type"]): Action<GroupId> => (bounds, w, i) =>
  w.messages.flatMap((m) =>
    m.type === "Request" && m.request.type === type
      ? bounds.clock.flatMap((time) => TakeRequest(bounds, w, i, m, time))
      : []
  )

const withClient = (w: ShardedWorld, c: ClientId, s: Shard, client: Client): ShardedWorld => ({
  ...w,
  clients: { ...w.clients, [c]: w.clients[c]!.with(s - 1, client) }
})

const OpenAction: Action<ClientId> = ({ timeout }, w, c) =>
  w.clients[c]!.flatMap(({ open }, n) => {
    const messages = union(w.messages, [Ask(c, n + 1, { type: "open", timeout })])
    return open || messages === w.messages ? [] : [{ ...w, messages }]
  })

/** Whose operation it is: all of its keys are of one shard. */
export const shardOf = (bounds: Bounds, operation: Operation): Shard => bounds.shardOf[keysOf(operation)[0]!]!

const CallAction: Action<ClientId> = (bounds, w, c) =>
  bounds.operations[c]!.flatMap((operation) => {
    const s = shardOf(bounds, operation)
    const next = Invoke(w.clients[c]![s - 1]!, operation)
    if (next === undefined) return []
    return [{ ...withClient(w, c, s, next), messages: union(w.messages, [Ask(c, s, commandOf(next, next.seq))]) }]
  })

const HearAction: Action<ClientId> = (_, w, c) =>
  w.messages.flatMap((m) => {
    const next = m.type === "Reply" && m.dest === c ? Hear(w.clients[c]![m.shard - 1]!, m.reply) : undefined
    return next === undefined || m.type !== "Reply" ? [] : [withClient(w, c, m.shard, next)]
  })

const BeginAction = requests("open")

const ServeAction = requests("command")

const ReadAction: Action<GroupId> = (bounds, w, i) => {
  const group = w.groups[i - 1]!
  return bounds.down.includes(i) ? [] : group.config.holder.flatMap((_, n) => {
    const kv = Look(group, i, n + 1)
    if (kv === undefined) return []
    const content = { ...Table.get(group.shards, n + 1), kv }
    const seen = Object.keys(bounds.shardOf).filter((key) => bounds.shardOf[key] === n + 1).flatMap((key) =>
      ReadKinds.flatMap((kind) =>
        bounds.clock.map((time) => Seen(n + 1, key, kind, time, resultOfRead(content, time, [key], kind)))
      )
    )
    return [{ ...w, messages: union(w.messages, seen) }]
  })
}

/** The configurations that may have this number: once a group has heard of one, it is the same for all. */
const Possible = ({ plan }: Bounds, { configs }: ShardedWorld, n: number): ReadonlyArray<Config> =>
  n <= configs.length ? configs.slice(n - 1, n) : n === configs.length + 1 ? plan[n - 1] ?? [] : []

const Learn = (w: ShardedWorld, n: number, config: Config): ShardedWorld =>
  n <= w.configs.length ? w : { ...w, configs: [...w.configs, config] }

const withLogs = (w: ShardedWorld, i: GroupId, changes: Partial<Logs>): ShardedWorld => ({
  ...w,
  logs: w.logs.with(i - 1, { ...w.logs[i - 1]!, ...changes })
})

const Reconfigured = (g: Group & GroupEpoch, i: GroupId, config: Config): Group => {
  const { group } = Reconfigure(g, i, config)
  return keepingEpoch(g, g.epoch !== undefined && g.config.num === 0 ? withLedgers(group) : group)
}

const ReconfigureAction: Action<GroupId> = (bounds, w, i) => {
  const [group, { owners }, identity] = [w.groups[i - 1]!, w.logs[i - 1]!, identityOf(w.logs[i - 1]!)]
  return bounds.plan.flatMap((_, n) =>
    Possible(bounds, w, n + 1).flatMap((config) => {
      const owner = joins(group.config, config, i) ? Claim(owners[n]!, identity) : owners[n]!
      if (!MayTake(group, i, config, owner, identity)) return []
      return Apply(bounds, w, i, Reconfigured(group, i, config), [])
        .map((next) => Learn(next, n + 1, config))
        .map((next) => withLogs(next, i, { owners: owners.with(n, owner) }))
    })
  )
}

const SkipAction: Action<GroupId> = (bounds, w, i) => {
  const [group, logs] = [w.groups[i - 1]!, w.logs[i - 1]!]
  const n = group.config.num + 1
  const isForeign = ![null, identityOf(logs)].includes(logs.owners[n - 1] ?? null)
  const end = w.configs.slice(n - 1).find((config) => !isNamed(config, i))?.num ?? w.configs.length + 1
  const ahead = isForeign ? Array.from({ length: end - n }, (_, k) => n + 1 + k) : []
  return [...ahead, ...logs.since === 0 ? [] : [logs.since]].flatMap((m) =>
    Possible(bounds, w, m).flatMap((config) =>
      Apply(bounds, w, i, Skip(group, i, config), []).map((next) => withLogs(Learn(next, m, config), i, { since: m }))
    )
  )
}

const RecreateAction: Action<GroupId> = ({ down, shards }, w, i) => {
  const { former, since } = w.logs[i - 1]!
  return down.includes(i) ? [] : [{
    ...withLogs(w, i, { since: 0, former: [...former, { group: w.groups[i - 1]!, since }] }),
    groups: w.groups.with(i - 1, keepingEpoch(w.groups[i - 1]!, InitGroup(shards))),
    terms: w.terms.with(i - 1, [InitLeader])
  }]
}

/** As `leaving` has them. */
export const inOrder = <A extends Arrival>(all: ReadonlyArray<A>): ReadonlyArray<A> =>
  all.toSorted((a, b) => a.num - b.num || a.shard - b.shard)

const CopyAction: Action<GroupId> = (bounds, w, i) => {
  const [group, leaders] = [w.groups[i - 1]!, w.terms[i - 1]!]
  const n = group.config.num + 1
  if (bounds.down.includes(i)) return []
  return Possible(bounds, w, n).flatMap((config) =>
    departuresOf(group, i, config).filter(({ frozen }) => !frozen).flatMap((l) =>
      leaders.flatMap((leader, t) => {
        const sent = sentOf(leader, l)
        if (isDeepStrictEqual(l.content, sent.content)) return []
        const copies = [...leader.sent.filter((copy) => copy !== sent), {
          ...sent,
          pieces: sent.pieces + bounds.pieces,
          content: l.content
        }]
        return [{
          ...Learn(w, n, config),
          messages: union(w.messages, Offers(bounds, leader, t + 1, l, false)),
          terms: w.terms.with(i - 1, leaders.with(t, { sent: inOrder(copies) }))
        }]
      })
    )
  )
}

const LeadAction: Action<GroupId> = (bounds, w, i) => {
  if (bounds.down.includes(i)) return []
  const leaders = [...w.terms[i - 1]!, InitLeader]
  return [{
    ...w,
    terms: w.terms.with(i - 1, leaders),
    messages: union(w.messages, Handing(bounds, w.groups[i - 1]!, i, leaders))
  }]
}

/** What the group reports in reply to a chunk, and to an offer of its copy. Other replies only make the source resend. */
const Reports = (g: Group, i: GroupId, m: Piece): ReadonlyArray<Mail> =>
  [replyTo(g, i, m), replyTo(g, i, { ...m, done: false })].flatMap((reply) =>
    reply.status === "ARRIVED" ? [Arrived(reply.shard, reply.num)] : []
  )

const InstallAction: Action<GroupId> = (bounds, w, i) =>
  w.messages.flatMap((m) => {
    if (m.type !== "Offer" || m.dest !== i || !answersFor(w.logs[i - 1]!.since, m.num)) return []
    const { group } = Install(w.groups[i - 1]!, i, m)
    return Apply(bounds, w, i, group, Reports(group, i, m))
  })

const ForgetAction: Action<GroupId> = (bounds, w, i) =>
  w.messages.flatMap((m) =>
    m.type === "Arrived" ? Apply(bounds, w, i, Forget(w.groups[i - 1]!, m.shard, m.num).group, []) : []
  )

interface Named<Of, Id> {
  readonly name: string
  readonly of: Of
  readonly spends?: keyof Left
  readonly outcomes: Action<Id>
}

/** The actions by the names that they have in the specification's `Next`; whose they are, and the budget they use up. */
export const Actions: ReadonlyArray<Named<"client", ClientId> | Named<"group", GroupId>> = [
  { name: "OpenAction", of: "client", outcomes: OpenAction },
  { name: "CallAction", of: "client", spends: "calls", outcomes: CallAction },
  { name: "HearAction", of: "client", outcomes: HearAction },
  { name: "BeginAction", of: "group", spends: "opens", outcomes: BeginAction },
  { name: "ServeAction", of: "group", outcomes: ServeAction },
  { name: "ReadAction", of: "group", spends: "reads", outcomes: ReadAction },
  { name: "ReconfigureAction", of: "group", outcomes: ReconfigureAction },
  { name: "SkipAction", of: "group", outcomes: SkipAction },
  { name: "RecreateAction", of: "group", spends: "recreations", outcomes: RecreateAction },
  { name: "CopyAction", of: "group", spends: "copies", outcomes: CopyAction },
  { name: "LeadAction", of: "group", spends: "terms", outcomes: LeadAction },
  { name: "InstallAction", of: "group", outcomes: InstallAction },
  { name: "ForgetAction", of: "group", outcomes: ForgetAction }
]
