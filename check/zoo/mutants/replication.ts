/** Replication: a log that agrees, and a leader that knows how far. */
import type { Mutant, Variant } from "./Mutant.ts"
import {
  election,
  newCommit,
  newLog,
  replication,
  server,
  specElection,
  specNewCommit,
  specNewLog,
  specReplication,
  specServer
} from "./places.ts"

/**
 * Heartbeats as a kind of their own, without entries, as many implementations have them. That is right; but three
 * famous mistakes can only be made there. Each of our AppendEntries brings the first entry at which the follower's log
 * may differ from the leader's, for a leader opens its term with an entry and BackUp goes back to that place: once
 * accepted, nothing is left that disagrees. So R01, R12, and R04 up to the end of the own log, break nothing here.
 */
export const emptyHeartbeats: Variant = {
  title: "heartbeats have no entries",
  code: [{
    file: replication,
    from: "sends: Peers(l).map((j) => Probe(l, j))",
    // The probe follows as a second message: nothing else retransmits its entries.
    to: `sends: [...Peers(l).map((j) => {
    const m = Probe(l, j)
    return m.type === "AppendEntriesRequest" ? { ...m, entries: [] } : m
  }), ...Peers(l).map((j) => Probe(l, j))]`
  }],
  spec: [{
    file: specReplication,
    from: "{Probe(l, j) : j \\in Peers(l)}",
    to: `{LET m == Probe(l, j)
                                                        IN IF m.type = "AppendEntriesRequest" THEN [m EXCEPT !.entries = <<>>]
                                                           ELSE m : j \\in Peers(l)} \\cup {Probe(l, j) : j \\in Peers(l)}`
  }]
}

export const replicationMutants: ReadonlyArray<Mutant> = [
  {
    id: "R01",
    rule: "Fig2.AE2",
    title: "a follower accepts a heartbeat without the consistency check",
    edits: [
      {
        file: replication,
        from: "  if (m.prevLogIndex > lastIndex(s.log)) {",
        to: `  if (m.entries.length === 0) {
    const commitIndex = Math.max(s.commitIndex, Math.min(m.leaderCommit, m.prevLogIndex))
    return { server: { ...s, commitIndex }, sends: [Accept(s, m.source, m.prevLogIndex)], resetElectionTimer: true }
  }
  if (m.prevLogIndex > lastIndex(s.log)) {`
      }
    ],
    spec: [
      {
        file: specReplication,
        from: "     IF m.prevLogIndex > lastIndex(s.log)",
        to: `     IF m.entries = <<>>
     THEN Step([s EXCEPT !.commitIndex = Max({@, Min({m.leaderCommit, m.prevLogIndex})})],
               {Accept(s, m.source, m.prevLogIndex, m.round)}, TRUE) ELSE
     IF m.prevLogIndex > lastIndex(s.log)`
      }
    ],
    expected: [{ model: "replication", name: "MatchIndexIsTrue" }]
  },
  {
    id: "R02",
    rule: "Fig2.AE3",
    title: "a follower truncates its log on every AppendEntries, even without a conflict",
    edits: [{ ...newLog, to: "replaceAfter(s.log, m.prevLogIndex, m.entries)" }],
    spec: [{ ...specNewLog, to: "replaceAfter(@, m.prevLogIndex, m.entries)" }],
    expected: [
      { model: "replication", name: "CommittedIsDurable" },
      { model: "replication", name: "MatchIndexIsTrue" }
    ]
  },
  {
    id: "R03",
    rule: "Fig2.AE3",
    title: "a follower overwrites a conflicting entry but keeps the entries after it",
    edits: [{
      ...newLog,
      to: `first > lastNew ? s.log : replaceAfter(s.log, first - 1, [
      ...m.entries.slice(first - m.prevLogIndex - 1),
      ...s.log.pages.flat().slice(lastNew - s.log.lastIncludedIndex)
    ])`
    }],
    spec: [{
      ...specNewLog,
      to: `IF first > lastNew THEN @
                     ELSE replaceAfter(@, first - 1, SubSeq(m.entries, first - m.prevLogIndex, Len(m.entries))
                            \\o SubSeq(s.log.entries, lastNew - s.log.lastIncludedIndex + 1, Len(s.log.entries)))`
    }],
    expected: [{ model: "zoo-shared-suffix", name: "LogMatching" }]
  },
  {
    id: "R04",
    rule: "Fig2.AE5",
    title: "a follower copies leaderCommit, even past the last entry known to match",
    edits: [{ ...newCommit, to: "Math.max(s.commitIndex, m.leaderCommit)" }],
    spec: [{ ...specNewCommit, to: "Max({@, m.leaderCommit})" }],
    expected: [
      { model: "zoo-batch", name: "StateMachineSafety" },
      { model: "zoo-batch", name: "WellFormed" }
    ]
  },
  {
    id: "C10",
    rule: "Fig2.AE5",
    title: "a heartbeat advances commitIndex as far as the end of the follower's log",
    given: emptyHeartbeats,
    edits: [
      {
        ...newCommit,
        to: "Math.max(s.commitIndex, Math.min(m.leaderCommit, first > lastNew ? lastIndex(s.log) : lastNew))"
      }
    ],
    spec: [
      {
        ...specNewCommit,
        to: "Max({@, Min({m.leaderCommit, IF first > lastNew THEN lastIndex(s.log) ELSE lastNew})})"
      }
    ],
    expected: [{ model: "zoo-heartbeats", name: "StateMachineSafety" }]
  },
  {
    id: "R05",
    rule: "Fig2.AE2",
    title: "the consistency check accepts a log that ends before prevLogIndex",
    edits: [
      { file: replication, from: "if (m.prevLogIndex > lastIndex(s.log)) {", to: "if (false) {" },
      {
        file: replication,
        from: "if (m.prevLogIndex > s.log.lastIncludedIndex && ",
        to: "if (m.prevLogIndex > s.log.lastIncludedIndex && m.prevLogIndex <= lastIndex(s.log) && "
      }
    ],
    // What comes after a gap is put where the log ends, as in TypeScript.
    spec: [
      { file: specReplication, from: "IF m.prevLogIndex > lastIndex(s.log)\n", to: "IF FALSE\n" },
      {
        file: specReplication,
        from: "IF m.prevLogIndex > s.log.lastIncludedIndex /\\ ",
        to: "IF m.prevLogIndex > s.log.lastIncludedIndex /\\ m.prevLogIndex <= lastIndex(s.log) /\\ "
      },
      {
        file: specReplication,
        from: "replaceAfter(@, first - 1, SubSeq",
        to: "replaceAfter(@, Min({first - 1, lastIndex(@)}), SubSeq"
      }
    ],
    expected: [{ model: "replication", name: "MatchIndexIsTrue" }]
  },
  {
    id: "R06",
    rule: "Fig2.AE2",
    title: "the consistency check does not compare prevLogTerm",
    edits: [{ file: replication, from: "termAt(s.log, m.prevLogIndex) !== m.prevLogTerm", to: "false" }],
    spec: [{ file: specReplication, from: "termAt(s.log, m.prevLogIndex) # m.prevLogTerm", to: "FALSE" }],
    expected: [
      { model: "backup", name: "LogMatching" },
      { model: "backup", name: "MatchIndexIsTrue" }
    ]
  },
  {
    id: "R07",
    rule: "Fig2.L3a",
    title: "a leader sets matchIndex to its current last index instead of the index that the reply acknowledges",
    edits: [{ file: replication, from: "Matched(s1, j, m.matchIndex)", to: "Matched(s1, j, lastIndex(s0.log))" }],
    spec: [{ file: specReplication, from: "Matched(s1, j, m.matchIndex)", to: "Matched(s1, j, lastIndex(s0.log))" }],
    expected: [
      { model: "replication", name: "CommittedIsDurable" },
      { model: "replication", name: "MatchIndexIsTrue" }
    ]
  },
  {
    id: "R08",
    rule: "Fig2.L3a",
    title: "a late reply lowers matchIndex",
    edits: [{ file: replication, from: "m.matchIndex <= s0.matchIndex[j]! ? heard : Matched", to: "Matched" }],
    spec: [{ file: specReplication, from: "IF m.matchIndex <= s0.matchIndex[j] THEN heard ELSE Matched", to: "Matched" }],
    expected: [
      { model: "zoo-two-answers", name: "MatchMonotone" },
      { model: "replication", name: "Dead" }
    ]
  },
  {
    id: "R09",
    rule: "Fig2.L3a",
    title: "a leader accepts AppendEntries replies of an earlier term",
    edits: [{
      file: replication,
      from: `m.term < s0.currentTerm || s0.role !== "leader"`,
      to: `s0.role !== "leader"`
    }],
    spec: [{
      file: specReplication,
      from: `m.term < s0.currentTerm \\/ s0.role # "leader"`,
      to: `s0.role # "leader"`
    }],
    expected: [
      { model: "zoo-old-answer", name: "CommittedIsDurable" },
      { model: "zoo-old-answer", name: "MatchIndexIsTrue" },
      { model: "backup", name: "Dead" }
    ]
  },
  {
    id: "R10",
    rule: "Fig2.L3b",
    title: "a late rejection lowers nextIndex into the part of the log that already matches",
    edits: [
      {
        file: replication,
        from: "if (m.rejectedIndex <= s0.matchIndex[j]! || m.rejectedIndex >= next) return heard",
        to: "if (m.rejectedIndex >= next) return heard"
      },
      {
        file: replication,
        from: "termAt(s.log, k) === m.conflictTerm ? k + 1 : Math.max(match + 1, m.conflictIndex)",
        to: "termAt(s.log, k) === m.conflictTerm ? k + 1 : m.conflictIndex"
      }
    ],
    spec: [
      {
        file: specReplication,
        from: `IF \\/ m.rejectedIndex <= s0.matchIndex[j]
             \\/ m.rejectedIndex >= s0.nextIndex[j]`,
        to: "IF \\/ m.rejectedIndex >= s0.nextIndex[j]"
      },
      { file: specReplication, from: "ELSE Max({match + 1, m.conflictIndex})", to: "ELSE m.conflictIndex" }
    ],
    expected: [
      { model: "zoo-late-rejection", name: "WellFormed" },
      { model: "backup", name: "Dead" }
    ]
  },
  {
    id: "R11",
    rule: "Fig2.L3b",
    title: "a late rejection lowers matchIndex",
    edits: [
      {
        file: replication,
        from: "if (m.rejectedIndex <= s0.matchIndex[j]! || m.rejectedIndex >= next) return heard",
        to: "if (m.rejectedIndex >= next) return heard"
      },
      {
        file: replication,
        from: "nextIndex: { ...s1.nextIndex, [j]: BackUp(s1, m) },",
        to: `nextIndex: { ...s1.nextIndex, [j]: m.conflictIndex },
    matchIndex: { ...s1.matchIndex, [j]: Math.min(s1.matchIndex[j]!, m.conflictIndex - 1) },`
      }
    ],
    spec: [
      {
        file: specReplication,
        from: `IF \\/ m.rejectedIndex <= s0.matchIndex[j]
             \\/ m.rejectedIndex >= s0.nextIndex[j]`,
        to: "IF \\/ m.rejectedIndex >= s0.nextIndex[j]"
      },
      {
        file: specReplication,
        from: "!.nextIndex[j] = BackUp(s1, m),",
        to: "!.nextIndex[j] = m.conflictIndex, !.matchIndex[j] = Min({@, m.conflictIndex - 1}),"
      }
    ],
    expected: [{ model: "zoo-late-rejection", name: "MatchMonotone" }]
  },
  {
    id: "R12",
    rule: "Fig2.L3a",
    title: "a follower acknowledges a heartbeat with the last index of its own log",
    given: emptyHeartbeats,
    edits: [
      { file: replication, from: "Accept(f, m.source, lastNew, m.round)", to: "Accept(f, m.source, lastIndex(f.log), m.round)" }
    ],
    spec: [
      { file: specReplication, from: "Accept(f, m.source, lastNew, m.round)", to: "Accept(f, m.source, lastIndex(f.log), m.round)" }
    ],
    expected: [
      { model: "zoo-heartbeats", name: "CommittedIsDurable" },
      { model: "zoo-heartbeats", name: "MatchIndexIsTrue" }
    ]
  },
  {
    id: "R15",
    rule: "Fig3.LeaderAppendOnly",
    title: "a leader truncates its own log to match a follower's",
    // To the entry after it, so that there is one to send.
    edits: [{
      file: replication,
      from: "nextIndex: { ...s1.nextIndex, [j]: BackUp(s1, m) },",
      to: "nextIndex: { ...s1.nextIndex, [j]: BackUp(s1, m) },\n    log: replaceAfter(s1.log, BackUp(s1, m), []),"
    }],
    spec: [{
      file: specReplication,
      from: "[s1 EXCEPT !.nextIndex[j] = BackUp(s1, m),",
      to: "[s1 EXCEPT !.nextIndex[j] = BackUp(s1, m), !.log = replaceAfter(@, BackUp(s1, m), <<>>),"
    }],
    expected: [{ model: "backup", name: "LeaderAppendOnly" }]
  },
  {
    id: "R16",
    rule: "Fig2.AE4",
    title: "a follower appends entries that are already in its log",
    edits: [{ ...newLog, to: "replaceAfter(s.log, lastIndex(s.log), m.entries)" }],
    spec: [{ ...specNewLog, to: "[@ EXCEPT !.entries = @ \\o m.entries]" }],
    expected: [{ model: "zoo-two-answers", name: "LogMatching" }]
  },
  {
    id: "R18",
    rule: "Fig2.AE1",
    title: "an AppendEntries of an earlier term resets the election timer",
    edits: [{
      file: replication,
      from: "return { server: s1, sends: [Refuse(s1, m.source)], resetElectionTimer: false }",
      to: `return {
    server: { ...s1, leaderContact: s1.settings.preVote || s1.settings.checkQuorum },
    sends: [Refuse(s1, m.source)],
    resetElectionTimer: true
  }`
    }],
    spec: [{
      file: specReplication,
      from: "Step(s1, {Refuse(s1, m.source)}, FALSE)",
      to: "Step([s1 EXCEPT !.leaderContact = Settings.preVote \\/ Settings.checkQuorum], {Refuse(s1, m.source)}, TRUE)"
    }],
    expected: [{ model: "pre-vote", name: "ContactIsOfTerm" }]
  },
  {
    id: "R20",
    rule: "Fig2.L3a",
    title: "a reply acknowledges all entries sent, including those still in flight",
    edits: [{
      file: replication,
      from: "Matched(s1, j, m.matchIndex)",
      to: "Matched(s1, j, Math.max(m.matchIndex, s0.nextIndex[j]! - 1))"
    }],
    spec: [{
      file: specReplication,
      from: "Matched(s1, j, m.matchIndex)",
      to: "Matched(s1, j, Max({m.matchIndex, s0.nextIndex[j] - 1}))"
    }],
    expected: [
      { model: "zoo-two-in-flight", name: "CommittedIsDurable" },
      { model: "zoo-two-in-flight", name: "MatchIndexIsTrue" }
    ]
  },
  {
    id: "R21",
    rule: "Fig2.AE3",
    title: "a follower detects existing entries by index and ignores their terms",
    edits: [{
      file: replication,
      from: "k <= lastIndex(log) && termAt(log, k) === entries[k - prev - 1]!.term) k++",
      to: "k <= lastIndex(log)) k++"
    }],
    spec: [{
      file: specReplication,
      from: "k > lastIndex(log) \\/ termAt(log, k) # entries[k - prev].term",
      to: "k > lastIndex(log)"
    }],
    expected: [
      { model: "figure-8", name: "StateMachineSafety" },
      { model: "backup", name: "MatchIndexIsTrue" }
    ]
  },
  {
    id: "R22",
    rule: "Fig2.AE2",
    title: "a follower rejects entries that do not start at the end of its log",
    // Nothing wrong is ever accepted, so there is no pair.
    edits: [{
      file: replication,
      from: `  if (m.prevLogIndex > lastIndex(s.log)) {
    return {
      server: s,
      sends: [Conflict(s, m.source, m.prevLogIndex, 0, lastIndex(s.log) + 1, m.round)],`,
      to: `  if (m.prevLogIndex !== lastIndex(s.log)) {
    return {
      server: s,
      sends: [Conflict(s, m.source, m.prevLogIndex, 0, Math.min(m.prevLogIndex, lastIndex(s.log) + 1), m.round)],`
    }],
    expected: [{ model: "backup", name: "Truncation" }]
  },
  {
    id: "R23",
    rule: "Fig2.L1",
    title: "a new leader keeps matchIndex from an earlier term",
    edits: [
      { file: election, from: "  matchIndex: forAll(s.members, 0),\n", to: "" },
      { file: election, from: "{ ...forAll(s.members, 0), [s.id]: last + 1 }", to: "{ ...s.matchIndex, [s.id]: last + 1 }" },
      // Otherwise the first AppendEntries would reset the follower's rows.
      { file: server, from: "if (hasMet(s, members)) return s", to: "if (isSameList(members, s.members)) return s" }
    ],
    spec: [
      { file: specElection, from: ", !.matchIndex = forAll(s.members, 0),", to: "," },
      { file: specElection, from: "[forAll(s.members \\cup {s.id}, 0) EXCEPT ![s.id]", to: "[s.matchIndex EXCEPT ![s.id]" },
      { file: specServer, from: "  IN [s EXCEPT", to: "  IN IF members = s.members THEN s ELSE [s EXCEPT" }
    ],
    expected: [
      { model: "zoo-old-match", name: "MatchIndexIsTrue" },
      { model: "election", name: "WellFormed" }
    ]
  },
  {
    id: "R25",
    rule: "Fig2.AE1",
    title: "a follower acknowledges an AppendEntries of an earlier term without storing it",
    edits: [{
      file: replication,
      from: "sends: [Refuse(s1, m.source)]",
      to: "sends: [{ ...Accept(s1, m.source, m.prevLogIndex + m.entries.length), term: m.term }]"
    }],
    spec: [{
      file: specReplication,
      from: "{Refuse(s1, m.source)}",
      to: "{[Accept(s1, m.source, m.prevLogIndex + Len(m.entries), m.round) EXCEPT !.term = m.term]}"
    }],
    expected: [{ model: "election", name: "CommittedIsDurable" }]
  },
  {
    id: "F01",
    rule: "Fig2.L3",
    title: "a leader ignores the limit on entries in flight",
    edits: [{
      file: replication,
      from: "Math.min(lastIndex(s.log), s.matchIndex[j]! + s.settings.maxInflight)",
      to: "lastIndex(s.log)"
    }],
    spec: [{
      file: specReplication,
      from: "last == Min({lastIndex(s.log), s.matchIndex[j] + Settings.maxInflight})",
      to: "last == lastIndex(s.log)"
    }],
    expected: [{ model: "window", name: "FlowIsBounded" }]
  },
  {
    id: "F02",
    rule: "Fig2.L2",
    title: "a leader ignores the limit on uncommitted bytes",
    edits: [{ file: replication, from: `s.role !== "leader" || Full(s, log)`, to: `s.role !== "leader"` }],
    spec: [{ file: specReplication, from: `s.role # "leader" \\/ Full(s, log)`, to: `s.role # "leader"` }],
    expected: [{ model: "window", name: "UncommittedIsBounded" }]
  },
  {
    id: "F03",
    rule: "Fig2.L3",
    title: "a probe carries more entries than the in-flight limit allows",
    edits: [{
      file: replication,
      from: "const last = Math.min(lastIndex(s.log), next - 1 + s.settings.maxInflight)",
      to: "const last = lastIndex(s.log)"
    }],
    spec: [{
      file: specReplication,
      from: "last == Min({lastIndex(s.log), next - 1 + Settings.maxInflight})",
      to: "last == lastIndex(s.log)"
    }],
    expected: [{ model: "zoo-long-log", name: "BatchIsBounded" }]
  },
  {
    id: "F04",
    rule: "Fig2.L3",
    title: "a batch of entries ignores the size limit maxBatchBytes",
    edits: [{ file: replication, from: "(size += Size(entryAt(s.log, end + 1))) <= s.settings.maxBatchBytes", to: "true" }],
    spec: [{ file: specReplication, from: "sizeOf(s.log, next, k) <= Settings.maxBatchBytes", to: "TRUE" }],
    expected: [{ model: "replication", name: "BatchIsBounded" }]
  },
  {
    id: "F05",
    rule: "Fig2.L3",
    title: "the window in bytes counts the next batch, but not the entries in flight",
    edits: [{ file: replication, from: "sizeOf(s.log, match + 1, end)", to: "sizeOf(s.log, next, end)" }],
    spec: [{ file: specReplication, from: "sizeOf(s.log, match + 1, end)", to: "sizeOf(s.log, next, end)" }],
    expected: [{ model: "byte-window", name: "FlowIsBounded" }]
  },
  {
    id: "R27",
    rule: "Fig2.L2",
    title: "a leader stores an empty command, whatever the client has written",
    edits: [{ file: replication, from: "type: \"command\", value }", to: "type: \"command\", value: value.slice(0, 0) }" }],
    spec: [{ file: specReplication, from: "value |-> values[n]", to: "value |-> \"\"" }],
    expected: [{ model: "one-server", name: "Validity" }]
  },
  {
    id: "R28",
    rule: "Fig2.L2",
    title: "a leader appends the commands of a batch in reverse order",
    edits: [{ file: replication, from: "values.map((value): Entry", to: "values.toReversed().map((value): Entry" }],
    spec: [{ file: specReplication, from: "value |-> values[n]", to: "value |-> values[Len(values) + 1 - n]" }],
    expected: [{ model: "one-batch", name: "Validity" }]
  }
]
