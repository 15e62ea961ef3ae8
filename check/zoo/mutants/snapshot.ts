/** Snapshots: of what, when one is sent, and what becomes of the log where one arrives. */
import type { Mutant } from "./Mutant.ts"
import {
  election,
  newLog,
  raft,
  replication,
  server,
  snapshot,
  specElection,
  specNewLog,
  specRaft,
  specReplication,
  specServer,
  specSnapshot
} from "./places.ts"

export const snapshotMutants: ReadonlyArray<Mutant> = [
  {
    id: "S01",
    rule: "Fig13.IS5",
    title: "a follower installs a snapshot that is older than its committed state",
    edits: [
      { file: snapshot, from: "if (index <= s.commitIndex) {", to: "if (false) {" },
      {
        file: snapshot,
        from: "log: m.lastIncludedIndex <= lastIndex(s.log) &&",
        to: "log: m.lastIncludedIndex >= s.log.lastIncludedIndex && m.lastIncludedIndex <= lastIndex(s.log) &&"
      }
    ],
    spec: [
      { file: specSnapshot, from: "IF index <= s.commitIndex THEN", to: "IF FALSE THEN" },
      {
        file: specSnapshot,
        from: "!.log = IF m.lastIncludedIndex <= lastIndex(@)",
        to: "!.log = IF m.lastIncludedIndex >= @.lastIncludedIndex /\\ m.lastIncludedIndex <= lastIndex(@)"
      }
    ],
    expected: [{ model: "install", name: "CommitMonotone" }]
  },
  {
    id: "S02",
    rule: "Fig13.IS6",
    title: "installing a snapshot discards the matching entries that follow it",
    edits: [{
      file: snapshot,
      from: "log: m.lastIncludedIndex <= lastIndex(s.log) && termAt(s.log, m.lastIncludedIndex) === m.lastIncludedTerm",
      to: "log: false"
    }],
    spec: [{
      file: specSnapshot,
      from: "!.log = IF m.lastIncludedIndex <= lastIndex(@) /\\ termAt(@, m.lastIncludedIndex) = m.lastIncludedTerm",
      to: "!.log = IF FALSE"
    }],
    expected: [{ model: "install-suffix", name: "InstallKeepsSuffix" }]
  },
  {
    id: "S03",
    rule: "Fig13.IS7",
    title: "installing a snapshot keeps the later entries of a conflicting log",
    edits: [{
      file: snapshot,
      from: "lastIncludedTerm: m.lastIncludedTerm, pages: [] }",
      to: `lastIncludedTerm: m.lastIncludedTerm,
      pages: [s.log.pages.flat().slice(m.lastIncludedIndex - s.log.lastIncludedIndex)] }`
    }],
    spec: [{
      file: specSnapshot,
      from: "lastIncludedTerm |-> m.lastIncludedTerm, entries |-> <<>>]",
      to: `lastIncludedTerm |-> m.lastIncludedTerm,
                  entries |-> SubSeq(@.entries, m.lastIncludedIndex - @.lastIncludedIndex + 1, Len(@.entries))]`
    }],
    expected: [{ model: "install-conflict", name: "WellFormed" }]
  },
  {
    id: "S06",
    rule: "7",
    title: "compaction discards the log up to commitIndex, but the snapshot covers only lastApplied",
    edits: [{ file: snapshot, from: "log: compact(s.log, index),", to: "log: compact(s.log, s.commitIndex)," }],
    spec: [{ file: specSnapshot, from: "!.log = compact(@, index)", to: "!.log = compact(@, s.commitIndex)" }],
    expected: [
      { model: "zoo-own-snapshot", name: "SnapshotIsFold" },
      { model: "zoo-own-snapshot", name: "WellFormed" }
    ]
  },
  {
    id: "S07",
    rule: "Fig13.IS6",
    title: "a snapshot records the log's last term instead of the term of its last included entry",
    edits: [{ file: server, from: "lastIncludedTerm: termAt(log, k),", to: "lastIncludedTerm: lastTerm(log)," }],
    spec: [{ file: specServer, from: "lastIncludedTerm |-> termAt(log, k),", to: "lastIncludedTerm |-> lastTerm(log)," }],
    expected: [{ model: "snapshot", name: "SnapshotIsCommitted" }]
  },
  {
    id: "S08",
    rule: "Fig2.A2",
    title: "installing a snapshot sets currentTerm to the snapshot's last term",
    edits: [{
      file: snapshot,
      from: "  commitIndex: m.lastIncludedIndex,",
      to: "  currentTerm: m.lastIncludedTerm,\n  commitIndex: m.lastIncludedIndex,"
    }],
    spec: [{
      file: specSnapshot,
      from: "!.commitIndex = m.lastIncludedIndex,",
      to: "!.commitIndex = m.lastIncludedIndex, !.currentTerm = m.lastIncludedTerm,"
    }],
    expected: [{ model: "zoo-old-snapshot", name: "TermMonotone" }]
  },
  {
    id: "S09",
    rule: "7",
    title: "a follower that needs the snapshot's last entry gets a heartbeat instead of the snapshot",
    edits: [{
      file: replication,
      from: "if (next <= s.log.lastIncludedIndex) return InstallSnapshot(s, j)",
      to: `if (next < s.log.lastIncludedIndex) return InstallSnapshot(s, j)
  if (next === s.log.lastIncludedIndex) return AppendEntries(s, j, next + 1, next)`
    }],
    spec: [{
      file: specReplication,
      from: "IF next <= s.log.lastIncludedIndex THEN InstallSnapshot(s, j)",
      to: `IF next < s.log.lastIncludedIndex THEN InstallSnapshot(s, j)
     ELSE IF next = s.log.lastIncludedIndex THEN AppendEntries(s, j, next + 1, next)`
    }],
    expected: [{ model: "zoo-old-snapshot", name: "SnapshotWhenLogLacks" }]
  },
  {
    id: "S10",
    rule: "Fig2.AE4",
    title: "a follower appends entries that overlap its snapshot at the end of its log",
    edits: [{
      ...newLog,
      to: `m.prevLogIndex < s.log.lastIncludedIndex
      ? replaceAfter(s.log, lastIndex(s.log), m.entries)
      : ${newLog.from}`
    }],
    spec: [{
      ...specNewLog,
      to: `IF m.prevLogIndex < s.log.lastIncludedIndex THEN [@ EXCEPT !.entries = @ \\o m.entries]
                     ELSE ${specNewLog.from}`
    }],
    expected: [{ model: "zoo-compacted-follower", name: "LogMatching" }]
  },
  {
    id: "S11",
    rule: "Fig13.IS4",
    title: "a leader treats the reply to any chunk as an acknowledgement of the whole snapshot",
    edits: [{ file: snapshot, from: "if (m.done) return m.lastIncludedIndex", to: "if (true) return m.lastIncludedIndex" }],
    spec: [{ file: specSnapshot, from: "IN IF m.done\n", to: "IN IF TRUE\n" }],
    expected: [{ model: "chunks", name: "MatchIndexIsTrue" }]
  },
  {
    id: "S13",
    rule: "Fig13.IS8",
    title: "installing a snapshot does not advance lastApplied",
    edits: [{ file: snapshot, from: "  lastApplied: m.lastIncludedIndex,\n", to: "" }],
    spec: [{ file: specSnapshot, from: "!.lastApplied = m.lastIncludedIndex,", to: "" }],
    expected: [{ model: "zoo-arriving-snapshot", name: "WellFormed" }]
  },
  {
    id: "S14",
    rule: "7",
    title: "compaction discards the whole log, including uncommitted entries",
    edits: [{ file: snapshot, from: "log: compact(s.log, index),", to: "log: compact(s.log, lastIndex(s.log))," }],
    spec: [{ file: specSnapshot, from: "!.log = compact(@, index)", to: "!.log = compact(@, lastIndex(s.log))" }],
    expected: [{ model: "zoo-uncommitted", name: "SnapshotIsCommitted" }]
  },
  {
    id: "S15",
    rule: "Fig2.C3",
    title: "a candidate accepts a snapshot from the leader of its term and remains a candidate",
    edits: [{ file: snapshot, from: "const s = Follow(s1)", to: `const s = s1.role === "candidate" ? s1 : Follow(s1)` }],
    spec: [{ file: specSnapshot, from: "s == Follow(s1)", to: `s == IF s1.role = "candidate" THEN s1 ELSE Follow(s1)` }],
    expected: [{ model: "zoo-arriving-snapshot", name: "AnswersAsFollower" }]
  },
  {
    id: "R14",
    rule: "7",
    title: "a leader sends its remaining entries instead of a snapshot to a follower that needs compacted ones",
    edits: [{
      file: replication,
      from: "if (next <= s.log.lastIncludedIndex) return InstallSnapshot(s, j)",
      to: `if (next <= s.log.lastIncludedIndex) {
    return {
      ...AppendEntries(s, j, s.log.lastIncludedIndex + 1, lastIndex(s.log)),
      prevLogIndex: next - 1,
      prevLogTerm: 0
    }
  }`
    }],
    spec: [{
      file: specReplication,
      from: "IF next <= s.log.lastIncludedIndex THEN InstallSnapshot(s, j)",
      to: `IF next <= s.log.lastIncludedIndex
     THEN [AppendEntries(s, j, s.log.lastIncludedIndex + 1, lastIndex(s.log)) EXCEPT !.prevLogIndex = next - 1,
                                                                                    !.prevLogTerm = 0]`
    }],
    expected: [
      { model: "install", name: "LogMatching" },
      { model: "install", name: "SnapshotInstalled" }
    ]
  },
  {
    id: "P09",
    rule: "7",
    title: "a restart resets lastApplied to 0 despite a snapshot",
    edits: [{
      file: raft,
      from: `    commitIndex: s.log.lastIncludedIndex,
    lastApplied: s.log.lastIncludedIndex,
`,
      to: "    commitIndex: s.log.lastIncludedIndex,\n"
    }],
    spec: [{ file: specRaft, from: ", !.lastApplied = s.log.lastIncludedIndex", to: "" }],
    expected: [{ model: "zoo-own-snapshot", name: "RestartKeeps" }]
  },
  {
    id: "IS1",
    rule: "Fig13.IS1",
    title: "a follower accepts a snapshot from the leader of an earlier term",
    edits: [{ file: snapshot, from: "  if (m.term < s1.currentTerm) {", to: "  if (false) {" }],
    spec: [{
      file: specSnapshot,
      from: "IF m.term < s1.currentTerm THEN Step(s1, {Received(s1, m.source, 0, 0, FALSE, 0)}, FALSE) ELSE",
      to: ""
    }],
    expected: [{ model: "install", name: "WellFormed" }]
  },
  {
    id: "IS2",
    rule: "Fig13.IS2",
    title: "a follower appends chunks of one snapshot to those of another",
    // The models' machine only appends: there, another snapshot's first pieces are the same. So there is no pair.
    edits: [{
      file: snapshot,
      from: "const held = index === s.partial.lastIncludedIndex ? s.partial.data : []",
      to: "const held = s.partial.data"
    }],
    expected: []
  },
  {
    id: "IS3",
    rule: "Fig13.IS3",
    title: "a follower appends a snapshot chunk without checking its offset",
    edits: [{
      file: snapshot,
      from: "if (m.offset !== held.length || index < s.partial.lastIncludedIndex) {",
      to: "if (index < s.partial.lastIncludedIndex) {"
    }],
    spec: [{
      file: specSnapshot,
      from: "IF m.offset # Len(held) \\/ index < s.partial.lastIncludedIndex",
      to: "IF index < s.partial.lastIncludedIndex"
    }],
    expected: [{ model: "chunks", name: "SnapshotIsFold" }]
  },
  {
    id: "S19",
    rule: "Fig2.RV2",
    title: "a voter takes its last term for 0 once a snapshot has replaced its whole log",
    edits: [{
      file: election,
      from: "m.lastLogTerm > lastTerm(s.log)",
      to: "m.lastLogTerm > (lastIndex(s.log) === s.log.lastIncludedIndex ? 0 : lastTerm(s.log))"
    }],
    spec: [{
      file: specElection,
      from: "m.lastLogTerm > lastTerm(s.log)",
      to: "m.lastLogTerm > IF lastIndex(s.log) = s.log.lastIncludedIndex THEN 0 ELSE lastTerm(s.log)"
    }],
    expected: [{ model: "zoo-compacted-rivals", name: "LeaderCompleteness" }]
  }
]
