/** Mutants of the rules by which a leader sends entries while it saves them. */
import type { Mutant } from "./Mutant.ts"
import { unsaved } from "./places.ts"

const specUnsaved = "spec/Unsaved.tla"

export const unsavedMutants: ReadonlyArray<Mutant> = [
  {
    id: "C05",
    rule: "diss. 10.2.1",
    title: "a leader counts itself for entries that it has not saved",
    edits: [{ file: unsaved, from: " matchIndex: { ...l.matchIndex, [s.id]: s.matchIndex[s.id]! },", to: "" }],
    spec: [{ file: specUnsaved, from: "!.matchIndex[s.id] = s.matchIndex[s.id], ", to: "" }],
    expected: [{ model: "send-while-saving", name: "CommittedIsSaved" }]
  },
  {
    id: "C05b",
    rule: "diss. 10.2.1",
    title: "a sole voter commits an entry before it has saved the entry",
    edits: [{ file: unsaved, from: ", commitIndex: s.commitIndex }", to: " }" }],
    spec: [{ file: specUnsaved, from: ", !.commitIndex = s.commitIndex]", to: "]" }],
    expected: [{ model: "send-while-saving-change", name: "CommittedIsSaved" }]
  },
  {
    id: "C05c",
    rule: "diss. 10.2.1",
    title: "a sole voter tells its learner that an unsaved entry is committed",
    edits: [{ file: unsaved, from: "{ ...m, leaderCommit: s.commitIndex }", to: "m" }],
    spec: [{ file: specUnsaved, from: "[m EXCEPT !.leaderCommit = s.commitIndex]", to: "m" }],
    expected: [{ model: "send-while-saving-change", name: "CommittedIsSaved" }]
  },
  {
    id: "C05d",
    rule: "diss. 10.2.1",
    title: "after a save, a leader also counts the entries that it appended during the save",
    edits: [{ file: unsaved, from: "[s.id]: index }", to: "[s.id]: lastIndex(s.log) }" }],
    spec: [{ file: specUnsaved, from: "!.matchIndex[s.id] = index]", to: "!.matchIndex[s.id] = lastIndex(s.log)]" }],
    expected: [{ model: "send-while-saving-change", name: "CommittedIsSaved" }]
  },
  {
    id: "C05e",
    rule: "diss. 10.2.1",
    title: "a follower also sends while it saves, and so acknowledges unsaved entries",
    edits: [{ file: unsaved, from: `s.role === "leader" && term`, to: "term" }],
    spec: [{ file: specUnsaved, from: `s.role = "leader" /\\ term`, to: "term" }],
    expected: [{ model: "send-while-saving", name: "CommittedIsSaved" }]
  },
  {
    id: "C05f",
    rule: "diss. 10.2.1",
    title: "a new leader sends its first entry, which it counts at once, before it has saved the entry",
    edits: [{ file: unsaved, from: " && term === s.currentTerm", to: "" }],
    spec: [{ file: specUnsaved, from: " /\\ term = s.currentTerm", to: "" }],
    expected: [{ model: "send-while-saving", name: "CommittedIsSaved" }]
  }
]
