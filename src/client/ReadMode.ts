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

export type InternalReadMode = ReadMode | (typeof specialModes)[number]

/** Where a server reads what it has applied: whoever doesn't lead has linearizable reads by a word from the leader, too. */
export const readModeOf = (mode: InternalReadMode): ReadMode => mode === "lease" || mode === "stale" ? mode : "follower"

/** What a read in this mode wants to see. */
export const kindOf = (mode: InternalReadMode): ReadKind => mode === "linearizable" || mode === "lease" || mode === "follower" ? "values" : mode
