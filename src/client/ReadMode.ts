import type { ReadKind } from "../shards/Access.ts"

/**
 * By which way a read gets its answer, where it is no entry of the log (diss. 6.4).
 * - `linearizable`: what was committed when the read began, whatever the clocks do.
 * - `lease`: the same as long as clocks keep together (`clockDrift`), and then without a message; else as `linearizable`.
 * - `follower`: as `linearizable`, by any server: it asks the leader for no more than how far it has to be.
 * - `stale`: what this server has applied, which may be old.
 */
export type ReadMode = (typeof readModes)[number]

export const readModes = ["linearizable", "lease", "follower", "stale"] as const

export const isReadMode = (word: string): word is ReadMode => readModes.some((mode) => mode === word)

/** Linearizable reads that return more than values, or other things (`ReadKind` of src/shards/Access.ts). */
export const specialModes = ["ends", "scan", "version", "versioned", "versioned-ends"] as const

export type LookMode = ReadMode | (typeof specialModes)[number]

/** Where a server reads what it has applied: whoever doesn't lead has linearizable reads by a word from the leader, too. */
export const readModeOf = (mode: LookMode): ReadMode => mode === "lease" || mode === "stale" ? mode : "follower"

/** What a read in this mode wants to see. */
export const kindOf = (mode: LookMode): ReadKind => mode === "linearizable" || mode === "lease" || mode === "follower" ? "values" : mode
