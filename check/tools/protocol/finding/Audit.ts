/**
 * How much of a search is audited. `standard` tries one renaming of every class, and the reverse order of every state on
 * the functions that may read it. `quick` takes a sample of both. `full` tries every renaming, and other paths to every state.
 */
export const audits = ["quick", "standard", "full"] as const

export type Audit = typeof audits[number]
