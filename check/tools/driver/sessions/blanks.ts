/** What the starter's `store.ts` has in place of the example's solution. */
import type { Blanks } from "../service/starter.ts"

const introduction =
  `// Your key-value store: stage 5, after chapter 6 of the course (docs/learn/6-clients.md). Fill in each TODO.
// The private members are only a suggestion. Use no timers, promises, Math.random or variables outside the classes.
//
//   lockstep drive DIRECTORY --stage sessions     grades this file alone, on the example's Raft
//   lockstep drive DIRECTORY                      grades your Raft, and then this file on your Raft
`

export const blanks: Blanks = {
  introduction,
  placeholders: { "string | undefined": "undefined", Snapshot: "{ data: new Map(), sessions: new Map() }" }
}
