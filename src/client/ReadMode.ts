import type { Time } from "../kv/Sessions.ts"
import type { ReadKind } from "../shards/Access.ts"

/**
 * The mode of a read that bypasses the log (diss. 6.4).
 * - `linearizable`: the read sees all that was committed when it began, regardless of clocks.
 * - `lease`: the same guarantee without a message, if clock drift stays within `clockDrift`. Without a valid lease,
 *   the read runs as `linearizable`.
 * - `follower`: as `linearizable`, on any server. The server asks the leader only for the read index.
 * - `stale`: the read sees the state that this server has applied, which may be out of date.
 */
export type ReadMode = (typeof readModes)[number]

export const readModes = ["linearizable", "lease", "follower", "stale"] as const

export const isReadMode = (word: string): word is ReadMode => readModes.some((mode) => mode === word)

/** Linearizable reads that return more than values, or other things (`ReadKind` of src/shards/Access.ts). */
export const specialModes = ["ends", "scan", "version", "versioned", "versioned-ends"] as const

/** The mode in which a leader tracks keys for Redis's WATCH, under the id of a hold, and returns their versions. */
export type TrackMode = `track ${string}`

export const trackMode = (id: string): TrackMode => `track ${id}`

export const isTrackMode = (word: string): word is TrackMode => word.startsWith("track ")

const presencePrefix = "present-"

type ValuesMode = ReadMode | TrackMode | (typeof specialModes)[number]

type PresenceMode = `${typeof presencePrefix}${ReadMode | "versioned"}`

type WireReadMode = ValuesMode | PresenceMode

/** The same read, except that the value of each key that exists is empty. The size of values then does not matter. */
export const presenceIn = (mode: ReadMode | "versioned"): PresenceMode => `${presencePrefix}${mode}`

const afterEntryPrefix = "after-entry "

/** The modes with the prefix stay inside a server: see `afterEntry`. */
export type InternalReadMode = WireReadMode | `${typeof afterEntryPrefix}${WireReadMode}`

const hasEntry = (mode: InternalReadMode): boolean => mode.startsWith(afterEntryPrefix)

const plainOf = (mode: InternalReadMode): WireReadMode =>
  (hasEntry(mode) ? mode.slice(afterEntryPrefix.length) : mode) as WireReadMode

export const isPresenceMode = (mode: InternalReadMode): boolean => plainOf(mode).startsWith(presencePrefix)

/** The mode of the same read with its values. */
export const withoutPresence = (mode: InternalReadMode): ValuesMode =>
  plainOf(mode).slice(isPresenceMode(mode) ? presencePrefix.length : 0) as ValuesMode

/** What a read in this mode returns of the result of its `kindOf`. A version precedes the values, and stays. */
export const returnedOf = (
  mode: InternalReadMode,
  result: ReadonlyArray<string | null>
): ReadonlyArray<string | null> => {
  if (!isPresenceMode(mode)) return result
  const versions = withoutPresence(mode) === "versioned" ? 1 : 0
  return result.map((value, n) => n < versions || value === null ? value : "")
}

/**
 * The mode for a read that has put an entry into the shard's log since it began. The read takes effect as that entry
 * would, so log time says which keys have expired. By the server's reading, the next key would be overdue by now (T5).
 */
export const afterEntry = (mode: InternalReadMode): InternalReadMode => `${afterEntryPrefix}${plainOf(mode)}`

/** The time against which a read in this mode checks expiry. */
export const timeOf = (mode: InternalReadMode, logTime: Time, reading: Time): Time => hasEntry(mode) ? logTime : reading

/**
 * The mode in which a server reads its own replica. A follower also serves linearizable reads, with a read index from
 * the leader. Only the leader tracks keys, because it must judge the swap of EXEC.
 */
export const readModeOf = (mode: InternalReadMode): ReadMode => {
  const plain = withoutPresence(mode)
  if (isTrackMode(plain)) return "linearizable"
  return plain === "lease" || plain === "stale" ? plain : "follower"
}

/** The kind of result that a read in this mode returns. */
export const kindOf = (mode: InternalReadMode): ReadKind => {
  const plain = withoutPresence(mode)
  return plain === "linearizable" || plain === "lease" || plain === "follower" || isTrackMode(plain) ? "values" : plain
}

/** The id of the hold for which a read in this mode tracks its keys, if it does. */
export const holdOf = (mode: InternalReadMode): string | undefined => {
  const plain = plainOf(mode)
  return isTrackMode(plain) ? plain.slice("track ".length) : undefined
}
