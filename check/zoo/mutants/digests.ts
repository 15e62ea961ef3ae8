/** Digests: the ways in which a comparison of states raises a false alarm, or misses a true one. */
import type { Mutant } from "./Mutant.ts"

const rules = "src/shell/digests/Round.ts"
const spec = "spec/Digests.tla"

export const digestsMutants: ReadonlyArray<Mutant> = [
  {
    id: "DG1",
    rule: "Digest.SameIndex",
    title: "a late digest of an earlier index counts in the present comparison",
    edits: [{ file: rules, from: "index === round.index ? { index,", to: "index <= round.index ? { ...round," }],
    spec: [{ file: spec, from: "IF index = round.index THEN [round", to: "IF index <= round.index THEN [round" }],
    expected: [{ model: "digests-indexes", name: "NoFalseAlarm" }]
  },
  {
    id: "DG2",
    rule: "Digest.Majority",
    title: "a majority of one half of a joint configuration stops a server",
    edits: [{ file: rules, from: "voters.every(", to: "voters.some(" }],
    spec: [{
      file: spec,
      from: "\\A n \\in DOMAIN configuration.voters",
      to: "\\E n \\in DOMAIN configuration.voters"
    }],
    expected: [{ model: "digests-joint", name: "DivergenceNoticed" }]
  },
  {
    id: "DG3",
    rule: "Digest.Evidence",
    title: "a server stops as soon as another voter differs",
    edits: [{ file: rules, from: `? "disputed" : "open"`, to: `? "differs" : "open"` }],
    spec: [{ file: spec, from: `THEN "disputed" ELSE`, to: `THEN "differs" ELSE` }],
    expected: [{ model: "digests", name: "OnlyFaultyStop" }]
  },
  {
    id: "DG4",
    rule: "Digest.Evidence",
    title: "a server refuses writes because the others are silent",
    edits: [{ file: rules, from: "ofVoters.length > 1", to: "ofVoters.length > 0" }],
    spec: [{ file: spec, from: "Cardinality(ofVoters) > 1", to: "Cardinality(ofVoters) > 0" }],
    expected: [{ model: "digests", name: "NoFalseAlarm" }]
  },
  {
    id: "DG5",
    rule: "Digest.Resume",
    title: "writes stay refused after a majority has agreed",
    edits: [{ file: rules, from: `(refused && verdict !== "agrees")`, to: "refused" }],
    spec: [{ file: spec, from: `(refused /\\ verdict # "agrees")`, to: "refused" }],
    expected: [{ model: "digests", name: "DivergenceNoticed" }]
  }
]
