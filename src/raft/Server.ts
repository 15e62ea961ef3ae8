/**
 * Figure 2, "State", and Figure 13's: one server as a value, and the only ways to read its log and its configuration.
 * Twin of spec/Server.tla.
 */
import * as Pages from "./Pages.ts"

/** `s1`, `s2`, … */
export type ServerId = string
/** 0 before the first election; grows for ever. */
export type Term = number
/** Log positions are 1-based; 0 is the place before the first entry. */
export type Index = number

/** A pre-candidate asks whether it could win before it campaigns (diss. 9.6). */
export type Role = "follower" | "preCandidate" | "candidate" | "leader"

/**
 * A log entry. `value` is the client's command, opaque to Raft (encoded by the layer above). A leader opens its term
 * with a `noop`, whose value is "". That of a `configuration` is read by `configurationIn`.
 */
export interface Entry {
  readonly term: Term
  readonly type: "noop" | "command" | "configuration"
  readonly value: string
}

/** Where servers are reached: opaque to Raft, which hands it on; the specification has none. */
export type Places = Readonly<Record<ServerId, string>>

/** Who takes part (6). Everything in it is sorted. */
export interface Configuration {
  /** One group; or C_old and C_new, on the way from one to the other: then each decision takes a majority of both. */
  readonly voters: ReadonlyArray<ReadonlyArray<ServerId>>
  /** They get the log, and have no vote (diss. 4.2.1). */
  readonly learners: ReadonlyArray<ServerId>
  readonly places?: Places
}

export const Configuration = (
  voters: ReadonlyArray<ReadonlyArray<ServerId>>,
  learners: ReadonlyArray<ServerId>,
  places?: Places
): Configuration => places === undefined ? { voters, learners } : { voters, learners, places }

/** That of a server which waits to be added to a cluster. */
export const NoConfiguration: Configuration = Configuration([[]], [])

/**
 * The log after what a snapshot has replaced: its first entry has index `lastIncludedIndex + 1` (names of Figure 13).
 * Nobody counts positions himself: `entryAt`, `termAt`, `lastIndex`, `entriesFrom` do.
 */
export interface Log {
  readonly lastIncludedIndex: Index
  readonly lastIncludedTerm: Term
  /** The specification's `entries`. */
  readonly pages: Pages.Pages<Entry>
  /** Where the last configuration is, which the specification looks for; absent: no entry is one. */
  readonly configurationIndex?: Index
}

/** What is the same for every server of a cluster, and never changes; the specification's constant `Settings`. */
export interface Settings {
  /** The most that the entries of one AppendEntries measure (`Size`), but that it always carries a first one; at least 1. */
  readonly maxBatchBytes: number
  /** The most entries that are sent to a follower ahead of its answer; at least 1. */
  readonly maxInflight: number
  /** The maximum size (`Size`) of those entries, except for one batch; absent or 0: no limit. */
  readonly maxInflightBytes?: number
  /** The most that a leader's uncommitted entries measure (`Size`), but that it always takes a first one; at least 1. */
  readonly maxUncommittedBytes: number
  /** The most pieces of a snapshot that one InstallSnapshot carries; at least 1. */
  readonly chunkSize: number
  /** Whether a server asks, before it campaigns, if it could win (diss. 9.6). */
  readonly preVote: boolean
  /**
   * Whether a leader that no quorum answers steps down (diss. 6.2), and a server that hears a leader votes for nobody
   * (diss. 4.2.3).
   */
  readonly checkQuorum: boolean
  /**
   * For how long, by its own clock, a leader may answer reads without asking anybody (diss. 6.4.1); absent or 0: never. It takes
   * `checkQuorum`: others must be silent for that time.
   */
  readonly lease?: number
}

/**
 * The state machine after the log's first `lastIncludedIndex` entries: its state and sessions, opaque to Raft and cut into
 * pieces by the layer above, and the configuration at that index.
 */
export interface Snapshot extends Named {
  readonly data: ReadonlyArray<string>
}

/** A configuration by its members; `configuration` is there only when they don't say all of it (`configurationOf`). */
export interface Named {
  readonly members: ReadonlyArray<ServerId>
  readonly configuration?: Configuration
}

/** The first pieces of the snapshot at `lastIncludedIndex`, which is arriving. */
export interface PartialSnapshot {
  readonly lastIncludedIndex: Index
  readonly data: ReadonlyArray<string>
}

/** Neither PreVote nor CheckQuorum, as in Figure 2. */
export const figure2: Settings = {
  maxBatchBytes: 1_000_000,
  maxInflight: 1000,
  maxUncommittedBytes: 64_000_000,
  chunkSize: 1,
  preVote: false,
  checkQuorum: false
}

export interface Server {
  readonly id: ServerId
  /** Everyone in the configuration that this server goes by (`InForce`); sorted. */
  readonly members: ReadonlyArray<ServerId>
  readonly settings: Settings

  // Persistent: on disk before a step's messages leave, except for a leader's new entries (Unsaved.ts).
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  readonly log: Log
  readonly snapshot: Snapshot

  // Volatile.
  readonly role: Role
  /** While candidate or pre-candidate: who granted (or would grant) its vote, sorted; otherwise empty. */
  readonly votesGranted: ReadonlyArray<ServerId>
  readonly commitIndex: Index
  readonly lastApplied: Index
  /** Has heard a leader within the minimum election timeout; false with neither `preVote` nor `checkQuorum`. */
  readonly leaderContact: boolean
  readonly partial: PartialSnapshot

  // Volatile, leaders only: otherwise as in `InitServer`.
  readonly nextIndex: Readonly<Record<ServerId, Index>>
  readonly matchIndex: Readonly<Record<ServerId, Index>>
  /** Who is sent entries ahead of its answers, sorted; the others are probed. */
  readonly pipelined: ReadonlyArray<ServerId>
  /** How many pieces of the snapshot each has acknowledged. */
  readonly snapshotOffset: Readonly<Record<ServerId, number>>
  /** With `checkQuorum`: who has answered since the last CheckQuorum, sorted. */
  readonly recentActive: ReadonlyArray<ServerId>
  /** The latest round of heartbeats, named by what the leader's clock showed when it began; 0: rounds aren't told apart. */
  readonly round: number
  /** The latest round that each has answered; without those who have answered none. */
  readonly answered: Readonly<Record<ServerId, number>>
  /** Whether it has told another server to campaign (diss. 3.10). */
  readonly handedOver: boolean
}

/** `members` with the same value each. */
export const forAll = (members: ReadonlyArray<ServerId>, value: number): Record<ServerId, number> => {
  const record: Record<ServerId, number> = {}
  for (const j of members) record[j] = value
  return record
}

/** Nothing of a snapshot has arrived. */
export const NoPartial: PartialSnapshot = { lastIncludedIndex: 0, data: [] }

/** A server that has never run (Figure 2, initial values). `configuration` may be just its voters, sorted. */
export const InitServer = (
  id: ServerId,
  configuration: Configuration | ReadonlyArray<ServerId>,
  settings: Settings
): Server => {
  const named: Named = "voters" in configuration ? namedBy(configuration) : { members: configuration }
  const { members } = named
  return {
    id,
    members,
    settings,
    currentTerm: 0,
    votedFor: null,
    log: { lastIncludedIndex: 0, lastIncludedTerm: 0, pages: [] },
    snapshot: { ...named, data: [] },
    role: "follower",
    votesGranted: [],
    commitIndex: 0,
    lastApplied: 0,
    leaderContact: false,
    partial: NoPartial,
    nextIndex: forAll(members, 1),
    matchIndex: forAll(members, 0),
    pipelined: [],
    snapshotOffset: forAll(members, 0),
    recentActive: [],
    round: 0,
    answered: {},
    handedOver: false
  }
}

/** Index of the last entry; 0 when there never was one. */
export const lastIndex = (log: Log): Index => Pages.lastOf(log.pages, log.lastIncludedIndex)

/** The entry at `k`, for `lastIncludedIndex < k <= lastIndex`. */
export const entryAt = (log: Log, k: Index): Entry => {
  const entry = Pages.elementAt(log.pages, log.lastIncludedIndex, k)
  if (entry === undefined) {
    throw new RangeError(`no entry at ${k}: the log holds ${log.lastIncludedIndex + 1} to ${lastIndex(log)}`)
  }
  return entry
}

/** The term of the entry at `k`, for `lastIncludedIndex <= k <= lastIndex`; 0 at 0. */
export const termAt = (log: Log, k: Index): Term =>
  k === log.lastIncludedIndex ? log.lastIncludedTerm : entryAt(log, k).term

export const lastTerm = (log: Log): Term => termAt(log, lastIndex(log))

/**
 * What an entry measures, in bytes: the length of its value, and 1, since also an empty one costs something. What comes from
 * clients over a network are byte strings, with a byte for each UTF-16 unit. Configurations, of which there are few, cost only that.
 */
export const Size = (entry: Entry): number => entry.type === "configuration" ? 1 : 1 + entry.value.length

/** Throws unless the range is empty or inside the log. A loop alone would take a bound of NaN for an empty range. */
const checkRange = (log: Log, from: Index, to: Index): void => {
  if (from > to || (from > log.lastIncludedIndex && to <= lastIndex(log))) return
  throw new RangeError(`no entries ${from} to ${to}: the log holds ${log.lastIncludedIndex + 1} to ${lastIndex(log)}`)
}

/** What the entries `from`..`to` measure. */
export const sizeOf = (log: Log, from: Index, to: Index): number => {
  checkRange(log, from, to)
  let size = 0
  for (let k = from; k <= to; k++) size += Size(entryAt(log, k))
  return size
}

/** The entries `from`..`to`, for `lastIncludedIndex < from` and `to <= lastIndex`. */
export const entriesFrom = (log: Log, from: Index, to: Index): ReadonlyArray<Entry> => {
  checkRange(log, from, to)
  const entries: Array<Entry> = []
  for (let k = from; k <= to; k++) entries.push(entryAt(log, k))
  return entries
}

/** `log` with this for its last configuration, if it has one. */
const configuredAt = (log: Log, k: Index): Log => k > log.lastIncludedIndex ? { ...log, configurationIndex: k } : log

/** The log without what a snapshot at `k` replaces, for `lastIncludedIndex <= k <= lastIndex` (7). */
export const compact = (log: Log, k: Index): Log =>
  configuredAt({
    lastIncludedIndex: k,
    lastIncludedTerm: termAt(log, k),
    pages: Pages.replaceAfter([], k, k, entriesFrom(log, k + 1, lastIndex(log)))
  }, log.configurationIndex ?? k)

/** The index from `lastIncludedIndex` to `lastIndex` that is nearest to `k`. */
const within = (log: Log, k: Index): Index => {
  const nearest = Math.max(log.lastIncludedIndex, Math.min(k, lastIndex(log)))
  if (nearest >= log.lastIncludedIndex) return nearest
  throw new RangeError(`${k} is not an index`)
}

/** The entries that the log has up to and including `k`, then `entries`. */
export const replaceAfter = (log: Log, k: Index, entries: ReadonlyArray<Entry>): Log => {
  const { lastIncludedIndex, lastIncludedTerm } = log
  const cut = within(log, k)
  const last = entries.findLastIndex(({ type }) => type === "configuration")
  return configuredAt(
    { lastIncludedIndex, lastIncludedTerm, pages: Pages.replaceAfter(log.pages, lastIncludedIndex, cut, entries) },
    last < 0 ? configurationIndex(log, cut) : cut + 1 + last
  )
}

/** Where the log up to `k` has its last configuration; `lastIncludedIndex`: in the snapshot. */
export const configurationIndex = (log: Log, k: Index): Index => {
  const last = log.configurationIndex ?? log.lastIncludedIndex
  if (last <= k) return last
  let n = k
  while (n > log.lastIncludedIndex && entryAt(log, n).type !== "configuration") n--
  return within(log, n)
}

const configurations = new WeakMap<Entry, Configuration>()

/** The configuration that an entry says; it is read once. */
export const configurationIn = (entry: Entry): Configuration => {
  if (entry.type !== "configuration") throw new RangeError(`a ${entry.type} is not a configuration`)
  let known = configurations.get(entry)
  if (known === undefined) configurations.set(entry, known = JSON.parse(entry.value) as Configuration)
  return known
}

/** What `namedBy` has made of it. */
export const configurationOf = ({ configuration, members }: Named): Configuration => configuration ?? Configuration([members], [])

/** A configuration as snapshots and messages have it. */
export const namedBy = (configuration: Configuration): Named => {
  const { learners, places, voters } = configuration
  return voters.length === 1 && learners.length === 0 && places === undefined
    ? { members: voters[0]! }
    : { members: Members(configuration), configuration }
}

/** The configuration at `k` on `s`, for `lastIncludedIndex <= k <= lastIndex`. */
export const configurationAt = (s: Server, k: Index): Configuration => {
  const n = configurationIndex(s.log, k)
  return n === s.log.lastIncludedIndex ? configurationOf(s.snapshot) : configurationIn(entryAt(s.log, n))
}

/**
 * The configuration that `s` goes by: the newest one that its log holds. A configuration takes effect when it is
 * appended, without waiting for its commit (6).
 */
export const InForce = (s: Server): Configuration => configurationAt(s, lastIndex(s.log))

/** (Of one group, that group itself: this is asked all the time.) */
const union = (groups: ReadonlyArray<ReadonlyArray<ServerId>>): ReadonlyArray<ServerId> =>
  groups.length === 1 ? groups[0]! : [...new Set(groups.flat())].sort()

/** Who votes in a configuration, in either half of it. */
export const Voters = (configuration: Configuration): ReadonlyArray<ServerId> => union(configuration.voters)

/** Who gets the log in a configuration. */
export const Members = (configuration: Configuration): ReadonlyArray<ServerId> => {
  const { learners, voters } = configuration
  return union(learners.length === 0 ? voters : [...voters, learners])
}

/** Everyone else in the configuration that `s` goes by. */
export const Peers = (s: Server): ReadonlyArray<ServerId> => s.members.filter((j) => j !== s.id)

/** Whether `ids` are a majority of the configuration that `s` goes by; of both halves, if it has two (6). */
export const IsQuorum = (s: Server, ids: ReadonlyArray<ServerId>): boolean =>
  InForce(s).voters.every((voters) => 2 * ids.filter((j) => voters.includes(j)).length > voters.length)

/** Whether a table of `s` has a row for each member; unless `s` leads, only those rows, each with its initial value. */
const hasRows = (s: Server, table: Readonly<Record<ServerId, number>>, initial: number): boolean => {
  const leads = s.role === "leader"
  for (const j of s.members) if (leads ? table[j] === undefined : table[j] !== initial) return false
  return leads || Object.keys(table).length === s.members.length
}

const isSameList = (a: ReadonlyArray<ServerId>, b: ReadonlyArray<ServerId>): boolean =>
  a === b || (a.length === b.length && a.every((j, n) => j === b[n]))

/** Whether `s` has these members already, and the rows for them. */
const hasMet = (s: Server, members: ReadonlyArray<ServerId>): boolean =>
  isSameList(members, s.members)
  && hasRows(s, s.nextIndex, 1) && hasRows(s, s.matchIndex, 0) && hasRows(s, s.snapshotOffset, 0)

/**
 * `s`, whose log may have another last configuration than before, with the members that this has, and a row for each of them in
 * every table. A leader keeps the others' rows, too: what it knows of their logs is still true when they come back. Any other
 * server gets the initial rows. The result is `s` itself if nothing changes.
 */
export const Meet = (s: Server): Server => {
  const members = Members(InForce(s))
  if (hasMet(s, members)) return s
  const rows = (table: Readonly<Record<ServerId, number>>, value: number) => ({
    ...forAll(members, value),
    ...(s.role === "leader" ? table : {})
  })
  return {
    ...s,
    members,
    nextIndex: rows(s.nextIndex, 1),
    matchIndex: rows(s.matchIndex, 0),
    snapshotOffset: rows(s.snapshotOffset, 0)
  }
}
