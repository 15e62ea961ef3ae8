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

type WireReadMode = ReadMode | (typeof specialModes)[number]

const afterEntryPrefix = "after-entry "

/** The modes with the prefix stay inside a server: see `afterEntry`. */
export type InternalReadMode = WireReadMode | `${typeof afterEntryPrefix}${WireReadMode}`

const hasEntry = (mode: InternalReadMode): boolean => mode.startsWith(afterEntryPrefix)

const plainOf = (mode: InternalReadMode): WireReadMode =>
  (hasEntry(mode) ? mode.slice(afterEntryPrefix.length) : mode) as WireReadMode

/**
 * The mode for a read that has put an entry into the shard's log since it began. The read takes effect as that entry
 * would, so log time says which keys have expired. By the server's reading, the next key would be overdue by now (T5).
 */
export const afterEntry = (mode: InternalReadMode): InternalReadMode => `${afterEntryPrefix}${plainOf(mode)}`

/** The time against which a read in this mode checks expiry. */
export const timeOf = (mode: InternalReadMode, logTime: Time, reading: Time): Time => hasEntry(mode) ? logTime : reading

/**
 * The mode in which a server reads its own replica. A follower also serves linearizable reads, with a read index from
 * the leader.
 */
export const readModeOf = (mode: InternalReadMode): ReadMode => {
  const plain = plainOf(mode)
  return plain === "lease" || plain === "stale" ? plain : "follower"
}

/** The kind of result that a read in this mode returns. */
export const kindOf = (mode: InternalReadMode): ReadKind => {
  const plain = plainOf(mode)
  return plain === "linearizable" || plain === "lease" || plain === "follower" ? "values" : plain
}
