/**
 * How much of a search is audited. `standard` tries one renaming of every class, and the repeat and the opposite of
 * every state. `quick` has no repeats, and a sample of the others. `full` tries every renaming, and other paths to
 * every state.
 *
 * - Purity: at every level, the sample's calls are repeated at once, and after the search.
 * - Repeats: a state is checked again at its first arrival with another order of Sets or keys, and must have the same
 *   steps. These steps are arrivals too.
 * - Opposites: once equal values of a variable have differed in the order of Sets or of keys, those are reversed. Once
 *   a step of the sample has copied a constant object, the constant and its copy are exchanged. All functions are
 *   called on the result: in the sample, and with `standard` in each later state.
 * - Copies: the sample's calls are repeated without aliases, and with duplicates in variables that have shown some.
 *   `full` needs neither copies nor opposites.
 * - Paths: up to 8 reachable forms of every state are compared. Below `full`, that takes at most 20,000 steps from
 *   further forms, and in a graph of over 100,000 steps only 1,000 steps of each kind. A note says if a form was left out.
 * - Symmetry: a renamed state must have the renamed steps and the same truth values. Below `full`, whole classes are
 *   tried up to 10,000 copies, and then one copy in each class, or for `quick` in every 64th.
 *
 * The sample has the first states, then one whenever the search has grown by 4%, and the first 8 in which an action
 * has each number of steps, modulo 8. If a repeat, an opposite or a copy changes a result, paths are compared as under
 * `full`. That is much slower than the search.
 */
export const audits = ["quick", "standard", "full"] as const

export type Audit = typeof audits[number]
