/** What is committed, and when it is applied. */
import type { Mutant } from "./Mutant.ts"
import { commit, newCommit, specCommit, specNewCommit } from "./places.ts"

export const commitMutants: ReadonlyArray<Mutant> = [
  {
    id: "C01",
    rule: "Fig2.L4",
    title: "a leader commits entries of earlier terms by counting replicas",
    edits: [{ file: commit, from: "n > s.commitIndex && termAt(s.log, n) === s.currentTerm", to: "n > s.commitIndex" }],
    spec: [{ file: specCommit, from: "/\\ termAt(s.log, n) = s.currentTerm\n", to: "\n" }],
    expected: [{ model: "figure-8", name: "LeaderCompleteness" }]
  },
  {
    id: "C02",
    rule: "Fig2.L4",
    title: "an uncommitted entry of an earlier term blocks all later commits",
    edits: [{
      file: commit,
      from: "n > s.commitIndex && termAt(s.log, n) === s.currentTerm",
      to: "n > s.commitIndex && termAt(s.log, s.commitIndex + 1) === s.currentTerm && termAt(s.log, n) === s.currentTerm"
    }],
    spec: [{
      file: specCommit,
      from: "IF committed = {} THEN s",
      to: "IF committed = {} \\/ termAt(s.log, s.commitIndex + 1) # s.currentTerm THEN s"
    }],
    expected: [
      { model: "figure-8", name: "OldTermEntryCommitted" },
      { model: "one-server", name: "EventuallyCommits" }
    ]
  },
  {
    id: "C03",
    rule: "Fig2.AE5",
    title: "a late AppendEntries lowers commitIndex",
    edits: [{ ...newCommit, to: "Math.min(m.leaderCommit, lastNew)" }],
    spec: [{ ...specNewCommit, to: "Min({m.leaderCommit, lastNew})" }],
    expected: [{ model: "replication", name: "CommitMonotone" }]
  },
  {
    id: "C04",
    rule: "Fig2.L4",
    title: "a leader commits an entry that exactly half of the servers store",
    edits: [{
      file: commit,
      from: "IsQuorum(s, s.members.filter((j) => s.matchIndex[j]! >= n))",
      to: "2 * s.members.filter((j) => s.matchIndex[j]! >= n).length >= s.members.length"
    }],
    spec: [{
      file: specCommit,
      from: "IsQuorum(s, stored(n))",
      to: "2 * Cardinality(stored(n)) >= Cardinality(s.members)"
    }],
    expected: [{ model: "apply", name: "CommittedIsDurable" }]
  },
  {
    id: "C06",
    rule: "Fig2.A1",
    title: "a server applies entries before they are committed",
    edits: [
      { file: commit, from: "import { IsQuorum, termAt }", to: "import { IsQuorum, lastIndex, termAt }" },
      { file: commit, from: "s.lastApplied >= s.commitIndex", to: "s.lastApplied >= lastIndex(s.log)" }
    ],
    spec: [{ file: specCommit, from: "IF s.lastApplied >= s.commitIndex", to: "IF s.lastApplied >= lastIndex(s.log)" }],
    expected: [{ model: "apply", name: "WellFormed" }]
  },
  {
    id: "C14",
    rule: "Fig2.A1",
    title: "a server applies only the last of several committed entries",
    edits: [{ file: commit, from: "lastApplied: s.lastApplied + 1", to: "lastApplied: s.commitIndex" }],
    spec: [{ file: specCommit, from: "!.lastApplied = @ + 1", to: "!.lastApplied = s.commitIndex" }],
    expected: [{ model: "read-apply", name: "AppliesEachEntry" }]
  }
]
