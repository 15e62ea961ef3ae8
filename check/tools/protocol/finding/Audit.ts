/**
 * How much of a search is audited. `standard` tries one renaming of every class, and the reverse order of every state on
 * the functions that may read it. `quick` takes a sample of both. `full` tries every renaming, and other paths to every state.
 *
 * - Purity: at every level, the sample's calls are repeated at once, and after the search.
 * - Copies: the sample's calls are repeated without aliases, and reversed or with duplicates in variables that have
 *   shown other forms or duplicates. `standard` also reverses each later state if a function's source picks by
 *   position, as `[...set][0]` does. `full` needs no copies.
 * - Paths: up to 8 reachable forms of every state are compared. Below `full`, that takes at most 20,000 steps from
 *   further forms, and in a graph of over 100,000 steps only 1,000 steps of each kind.
 * - Symmetry: a renamed state must have the renamed steps and the same truth values. Below `full`, whole classes are
 *   tried up to 10,000 copies, and then one copy in each class, or for `quick` in every 64th.
 *
 * The sample has the first states, then one whenever the search has grown by 4%, and the first 8 in which an action
 * has each number of steps, modulo 8. If a copy changes a result, or a function compares with a constant object, as in
 * `s.role === Role.Leader`, paths are compared as under `full`. That is much slower than the search.
 */
export const audits = ["quick", "standard", "full"] as const

export type Audit = typeof audits[number]
