/** Bugs in how a server accepts a client's command. */
import type { Mutant } from "./Mutant.ts"
import { replication, specReplication } from "./places.ts"

export const commandMutants: ReadonlyArray<Mutant> = [
  {
    id: "R26",
    rule: "Fig2.L2",
    title: "a server that is not the leader appends a client's command",
    edits: [{ file: replication, from: `s.role !== "leader" || Full(s, log)`, to: "Full(s, log)" }],
    spec: [{ file: specReplication, from: `s.role # "leader" \\/ Full(s, log)`, to: "Full(s, log)" }],
    expected: [{ model: "first-term", name: "LogMatching" }]
  }
]
