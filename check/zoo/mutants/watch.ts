/** Watches: the ways in which a client gets a wrong view, an old view, or none. */
import type { Mutant } from "./Mutant.ts"

type Replaced = readonly [from: string, to: string]

const pair = (id: string, title: string, code: Replaced, spec: Replaced, ...violated: Array<string>): Mutant => ({
  id,
  rule: "Watch",
  title,
  edits: [{ file: "src/shards/Watch.ts", from: code[0], to: code[1] }],
  spec: [{ file: "spec/Watch.tla", from: spec[0], to: spec[1] }],
  expected: violated.map((name) => ({ model: "watch", name }))
})

export const watchMutants: ReadonlyArray<Mutant> = [
  pair(
    "WA1",
    "a watch opens with a local read",
    ['OpeningRead = "follower"', 'OpeningRead = "stale"'],
    ['OpeningRead == "follower"', 'OpeningRead == "stale"'],
    "ViewNeverBack",
    "FirstViewIsCurrent"
  ),
  pair(
    "WA2",
    "a watch shows a shard that has left as a shard without keys",
    ["s) : undefined", "s) : { opened: 0, kv: { time: 0, data: Table.empty, sessions: Table.empty } }"],
    ["Visible(g) == g.shard", "Visible(g) == IF g.shard = Nil THEN 0 ELSE g.shard"],
    "ViewIsReal"
  ),
  pair(
    "WA3",
    "a server stays silent after the shard has left",
    ['? "end" :', '? "keep" :'],
    ['THEN "end" ELSE', 'THEN "keep" ELSE'],
    "CatchesUp"
  ),
  pair(
    "WA4",
    "a server keeps its watchers although its probes fail",
    ["=> silence < patience", "=> true"],
    ["== silence < patience", "== TRUE"],
    "CatchesUp"
  ),
  pair(
    "WA5",
    "the probe is a local read",
    ['ProbeRead = "follower"', 'ProbeRead = "stale"'],
    ['ProbeRead == "follower"', 'ProbeRead == "stale"'],
    "CatchesUp"
  ),
  pair(
    "WA6",
    "a watch shows a state that is reported late",
    ["seen.index <= index", "seen.index === index"],
    ["seen.index <= index", "seen.index = index"],
    "ViewNeverBack",
    "Terminates"
  ),
  pair(
    "WA7",
    "a watch begins with a state before its opening read",
    ["Continue(read - 1, seen)", "Continue(0, seen)"],
    ["Continue(read - 1, seen)", "Continue(0, seen)"],
    "FirstViewIsCurrent"
  ),
  pair(
    "WA8",
    "a watch shows the outgoing copy of a shard",
    ["s) : undefined", "s) : g.leaving.find(({ shard }) => shard === s)?.content"],
    ["Visible(g) == g.shard", "Visible(g) == IF g.shard = Nil THEN g.leaving ELSE g.shard"],
    "ViewNeverBack"
  )
]
