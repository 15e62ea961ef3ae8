/**
 * Mistakes that break no safety property: what should come never does. Each is made in code and specification alike, and
 * noticed by a property of spec/Liveness.tla, in TLC and in the explorer.
 */
import type { Mutant } from "./Mutant.ts"
import {
  election,
  membership,
  replication,
  snapshot,
  specElection,
  specReplication,
  specSnapshot
} from "./places.ts"

export const livenessMutants: ReadonlyArray<Mutant> = [
  {
    id: "E12",
    rule: "Fig2.C3",
    title: "a candidate or pre-candidate ignores the leader of its term",
    edits: [{
      file: replication,
      from: "  const s = Follow(s1)\n",
      to: "  if (s1.role !== \"follower\") return undefined\n  const s = Follow(s1)\n"
    }],
    spec: [{
      file: specReplication,
      from: "  LET s == Follow(s1)\n",
      to: "  IF s1.role # \"follower\" THEN None ELSE\n  LET s == Follow(s1)\n"
    }],
    // Without PreVote it would begin another term, and all would follow that term's leader.
    expected: [
      { model: "fallen-behind", name: "EventuallyLeader" },
      { model: "fallen-behind", name: "EventuallyCaughtUp" }
    ]
  },
  {
    id: "E14",
    rule: "Fig2.F2",
    title: "a voter resets its election timer even when it refuses the vote",
    edits: [{ file: election, from: "resetElectionTimer: voteGranted", to: "resetElectionTimer: true" }],
    spec: [{
      file: specElection,
      from: "Step(v, {Vote(v, m.source, voteGranted)}, voteGranted)",
      to: "Step(v, {Vote(v, m.source, voteGranted)}, TRUE)"
    }],
    // One with an outdated log campaigns in term after term.
    expected: [{ model: "conflict", name: "WithinHorizon" }]
  },
  {
    id: "E16",
    rule: "Fig2.C4",
    title: "a candidate never times out",
    edits: [{
      file: election,
      from: "s.role === \"leader\" || !Eligible(s)",
      to: "s.role === \"leader\" || s.role === \"candidate\" || !Eligible(s)"
    }],
    spec: [{
      file: specElection,
      from: "s.role = \"leader\" \\/ ~ Eligible(s)",
      to: "s.role \\in {\"leader\", \"candidate\"} \\/ ~ Eligible(s)"
    }],
    expected: [{ model: "fallen-behind", name: "EventuallyLeader" }]
  },
  {
    id: "E19b",
    rule: "diss. 9.6",
    title: "a server ignores a PreVote of an earlier term, and does not adopt a later term from one",
    edits: [
      { file: election, from: "if (HearsLeader(s0))", to: "if (HearsLeader(s0) || m.term < s0.currentTerm)" },
      {
        file: election,
        from: `  const s = UpdateTerm(s0, m.term)
  const voteGranted = m.term === s.currentTerm && UpToDate(s, m)
  return { server: s, sends: [PreVote(s, m.source, voteGranted)], resetElectionTimer: false }`,
        to: `  const answer = { ...PreVote(s0, m.source, UpToDate(s0, m)), term: m.term }
  return { server: s0, sends: [answer], resetElectionTimer: false }`
      }
    ],
    spec: [
      {
        file: specElection,
        from: "  IF HearsLeader(s0) THEN None ELSE\n",
        to: "  IF HearsLeader(s0) \\/ m.term < s0.currentTerm THEN None ELSE\n"
      },
      {
        file: specElection,
        from: `  LET s == UpdateTerm(s0, m.term)
  IN Step(s, {PreVote(s, m.source, m.term = s.currentTerm /\\ UpToDate(s, m))}, FALSE)`,
        to: "  Step(s0, {[PreVote(s0, m.source, UpToDate(s0, m)) EXCEPT !.term = m.term]}, FALSE)"
      }
    ],
    expected: [{ model: "fallen-behind", name: "EventuallyLeader" }]
  },
  {
    id: "M11",
    rule: "diss. 4.1",
    title: "a server ignores a leader that is not in its configuration",
    edits: [{
      file: replication,
      from: "  const s = Follow(s1)\n",
      to: "  if (!s1.members.includes(m.source)) return undefined\n  const s = Follow(s1)\n"
    }],
    spec: [{
      file: specReplication,
      from: "  LET s == Follow(s1)\n",
      to: "  IF m.source \\notin s1.members THEN None ELSE\n  LET s == Follow(s1)\n"
    }],
    expected: [{ model: "zoo-new-learner", name: "EventuallyCaughtUp" }]
  },
  {
    id: "M13",
    rule: "diss. 4.3",
    title: "a leader does not complete a membership change of an earlier term",
    edits: [{
      file: membership,
      from: "  if (now.voters.length === 2) return Configure(",
      to: `  if (now.voters.length === 2 && termAt(s.log, configurationIndex(s.log, lastIndex(s.log))) < s.currentTerm) return undefined
  if (now.voters.length === 2) return Configure(`
    }, { file: membership, from: "replaceAfter, Voters }", to: "replaceAfter, termAt, Voters }" }],
    // (TLC doesn't get through the fairness of a campaign in such logs.)
    expected: [{ model: "zoo-inherited", name: "EventuallyChanged" }]
  },
  {
    id: "M19",
    rule: "diss. 4.2.2",
    title: "a removed server does not campaign, even before its removal is committed",
    edits: [{
      file: election,
      from: "Voters(InForce(s)).includes(s.id) || Voters(configurationAt(s, s.commitIndex)).includes(s.id)",
      to: "Voters(InForce(s)).includes(s.id)"
    }, { file: election, from: "  configurationAt,\n", to: "" }],
    spec: [{
      file: specElection,
      from: "s.id \\in Voters(InForce(s)) \\cup Voters(configurationAt(s, s.commitIndex))",
      to: "s.id \\in Voters(InForce(s))"
    }],
    expected: [
      { model: "only-outsider", name: "EventuallyLeader" },
      { model: "only-outsider", name: "EventuallyChanged" }
    ]
  },
  {
    id: "M21",
    rule: "diss. 4.1",
    title: "a server that takes itself for a learner grants no vote",
    edits: [{
      file: election,
      from: "termOk && voteFree && UpToDate(s, m)",
      to: "termOk && voteFree && UpToDate(s, m) && !InForce(s).learners.includes(s.id)"
    }],
    spec: [{
      file: specElection,
      from: "termOk /\\ voteFree /\\ UpToDate(s, m)",
      to: "termOk /\\ voteFree /\\ UpToDate(s, m) /\\ s.id \\notin InForce(s).learners"
    }],
    expected: [{ model: "zoo-promoted", name: "EventuallyLeader" }]
  },
  {
    id: "R13",
    rule: "Fig2.L3b",
    title: "a rejection names the end of the conflicting entries, so the leader retries the same index",
    edits: [{
      file: replication,
      from: "firstOfTerm(s.log, m.prevLogIndex),\n",
      to: "m.prevLogIndex + 1,\n"
    }],
    spec: [{ file: specReplication, from: "firstOfTerm(s.log, m.prevLogIndex), m.round)", to: "m.prevLogIndex + 1, m.round)" }],
    expected: [{ model: "conflict", name: "EventuallyCaughtUp" }]
  },
  {
    id: "R17",
    rule: "Fig2.L3b",
    title: "a leader does not resend pipelined entries that were lost",
    edits: [{
      file: replication,
      from: "!s0.pipelined.includes(j) && m.rejectedIndex !== next - 1",
      to: "s0.pipelined.includes(j) || m.rejectedIndex !== next - 1"
    }],
    spec: [{
      file: specReplication,
      from: "j \\notin s0.pipelined /\\ m.rejectedIndex # s0.nextIndex[j] - 1",
      to: "(j \\in s0.pipelined \\/ m.rejectedIndex # s0.nextIndex[j] - 1)"
    }],
    expected: [{ model: "lost-batch", name: "EventuallyCommits" }]
  },
  {
    id: "R19",
    rule: "Fig2.L3b",
    title: "a rejection does not reset the window of entries in flight",
    edits: [{
      file: replication,
      from: "    pipelined: s1.pipelined.filter((i) => i !== j)\n",
      to: "    pipelined: s1.pipelined\n"
    }],
    spec: [{
      file: specReplication,
      from: "!.nextIndex[j] = BackUp(s1, m), !.pipelined = @ \\ {j}]",
      to: "!.nextIndex[j] = BackUp(s1, m)]"
    }],
    expected: [{ model: "lost-batch", name: "EventuallyCommits" }]
  },
  {
    id: "S17",
    rule: "Fig2.L3a",
    title: "a completed snapshot transfer advances neither nextIndex nor matchIndex",
    edits: [{
      file: snapshot,
      from: "  if (m.done) return m.lastIncludedIndex <= s0.matchIndex[j]! ? heard : Matched(s1, j, m.lastIncludedIndex)",
      to: "  if (m.done) return heard"
    }],
    spec: [{
      file: specSnapshot,
      from: "     THEN IF m.lastIncludedIndex <= s0.matchIndex[j] THEN heard ELSE Matched(s1, j, m.lastIncludedIndex)",
      to: "     THEN heard"
    }],
    expected: [{ model: "chunks", name: "EventuallyCaughtUp" }]
  },
  {
    id: "S18",
    rule: "Fig13.IS4",
    title: "a leader ignores a follower that reports fewer snapshot chunks than before",
    edits: [{
      file: snapshot,
      from: "  if (m.offset === s0.snapshotOffset[j]) return heard\n",
      to: "  const known = s0.snapshotOffset[j]!\n  if (m.offset === known || (m.offset >= 1 && m.offset < known)) return heard\n"
    }],
    spec: [{
      file: specSnapshot,
      from: "             \\/ m.offset = s0.snapshotOffset[j]\n",
      to: "             \\/ m.offset = s0.snapshotOffset[j]\n             \\/ m.offset \\in 1 .. s0.snapshotOffset[j]\n"
    }],
    // We made it, and EventuallyCaughtUp found it.
    expected: [{ model: "chunks", name: "EventuallyCaughtUp" }]
  }
]
