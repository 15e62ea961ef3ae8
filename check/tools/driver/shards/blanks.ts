/** What the starter's `shards.ts` has in place of the example's solution. */
import type { Blanks } from "../service/starter.ts"

const introduction =
  `// Your sharded store: stage 6, after chapter 8 of the course (docs/learn/8-sharding.md). Fill in each TODO.
// The private members are only a suggestion. Use no timers, promises, Math.random or variables outside the classes.
//
//   lockstep drive DIRECTORY --stage shards     grades this file alone: it needs neither raft.ts nor store.ts
`

export const blanks: Blanks = {
  introduction,
  placeholders: {
    "number[]": "owners",
    boolean: "false",
    Snapshot: "{ config: this.config, shards: new Map(), frozen: [] }"
  }
}
