/**
 * How much of a search is audited. `standard` repeats every call that could depend on identity, and tries one renaming
 * of every class. `quick` takes a sample of both. `full` tries every renaming.
 */
export const audits = ["quick", "standard", "full"] as const

export type Audit = typeof audits[number]
