/** Mutants of reads that bypass the log: leadership confirmation (ReadIndex), leases and leadership transfer. */
import type { Mutant } from "./Mutant.ts"
import {
  clocks,
  election,
  raft,
  read,
  saving,
  snapshot,
  specClocks,
  specElection,
  specRaft,
  specRead,
  specSaving,
  specSnapshot,
  specVouch,
  transfer,
  vouch
} from "./places.ts"

const readRound = "src/raft/ReadRound.ts"
const specReadRound = "spec/ReadRound.tla"

export const readMutants: ReadonlyArray<Mutant> = [
  {
    id: "Q01",
    rule: "diss. 6.4",
    title: "a new leader serves a read before it has committed an entry of its term",
    edits: [{ file: read, from: `s.role !== "leader" || !KnowsCommitted(s)`, to: `s.role !== "leader"` }],
    spec: [{
      file: specRead,
      from: `IF s.role # "leader" \\/ ~ KnowsCommitted(s) THEN {}`,
      to: `IF s.role # "leader" THEN {}`
    }],
    expected: [{ model: "read-new-leader", name: "ReadsAreFresh" }]
  },
  {
    id: "Q01b",
    rule: "diss. 6.4.1",
    title: "a new leader uses a lease before it has committed an entry of its term",
    edits: [{ file: read, from: "!s.handedOver && KnowsCommitted(s)", to: "!s.handedOver" }],
    spec: [{ file: specRead, from: "  /\\ KnowsCommitted(s)\n", to: "" }],
    expected: [{ model: "lease-new-leader", name: "LeasesAreFresh" }]
  },
  {
    id: "Q02",
    rule: "diss. 6.4",
    title: "a leader serves a read without confirming its leadership",
    edits: [{
      file: read,
      from: "s.currentTerm === read.term && IsQuorum(s, answering(s, (round) => round > read.round))",
      to: "s.currentTerm === read.term"
    }, {
      file: vouch,
      from: `
  && IsQuorum(s, [
    ...new Set([s.id, ...vouchers, ...Object.keys(s.answered).filter((j) => s.answered[j]! > read.round)])
  ])`,
      to: ""
    }],
    spec: [{
      file: specRead,
      from: "  /\\ IsQuorum(s, {s.id} \\cup {j \\in DOMAIN s.answered : s.answered[j] > read.round})\n",
      to: ""
    }, {
      file: specVouch,
      from: "  /\\ IsQuorum(s, {s.id} \\cup vouchers \\cup {j \\in DOMAIN s.answered : s.answered[j] > read.round})\n",
      to: ""
    }],
    expected: [{ model: "read", name: "ReadsAreFresh" }]
  },
  {
    id: "Q06",
    rule: "diss. 6.4",
    title: "replies to an earlier heartbeat round confirm a read (etcd #20418)",
    edits: [read, vouch].map((file) => ({ file, from: "> read.round", to: ">= read.round" })),
    spec: [specRead, specVouch].map((file) => ({ file, from: "> read.round", to: ">= read.round" })),
    expected: [{ model: "read", name: "ReadsAreFresh" }]
  },
  {
    id: "Q07",
    rule: "diss. 6.4.1",
    title: "a lease starts when the reply arrives instead of when the request was sent",
    edits: [{
      file: clocks,
      from: "handle(w.servers[i]!, m)",
      to: `handle(w.servers[i]!, m.type === "AppendEntriesResponse" ? { ...m, round: w.clock[i]! } : m)`
    }],
    spec: [{
      file: specClocks,
      from: "Memo2(Handle, servers[i], m)",
      to: `Handle(servers[i], IF m.type = "AppendEntriesResponse" THEN [m EXCEPT !.round = clock[i]] ELSE m)`
    }],
    expected: [{ model: "lease", name: "LeasesAreFresh" }]
  },
  {
    id: "Q08",
    rule: "diss. 6.4.1",
    title: "a lease lasts one tick longer than the clock drift allows",
    edits: [{
      file: read,
      from: "now < round + (s.settings.lease ?? 0)",
      to: "now <= round + (s.settings.lease ?? 0)"
    }],
    spec: [{
      file: specRead,
      from: "now < s.answered[j] + Settings.lease",
      to: "now <= s.answered[j] + Settings.lease"
    }],
    expected: [{ model: "lease", name: "LeasesAreFresh" }]
  },
  {
    id: "Q09",
    rule: "diss. 4.2.3",
    title: "a follower votes for a candidate during its leader's lease",
    edits: [{
      file: election,
      from: "if (s0.settings.checkQuorum && HearsLeader(s0) && m.transfer !== true) return undefined",
      to: ""
    }],
    spec: [{
      file: specElection,
      from: "IF Settings.checkQuorum /\\ HearsLeader(s0) /\\ ~ m.transfer THEN None ELSE\n",
      to: "\n"
    }],
    expected: [{ model: "lease", name: "LeasesAreFresh" }]
  },
  {
    id: "Q09b",
    rule: "diss. 6.4.1",
    title: "a restarted server votes at once, although a lease may depend on it",
    edits: [{ file: raft, from: "leaderContact: HasLeases(s)", to: "leaderContact: false" }],
    spec: [{ file: specRaft, from: "!.leaderContact = HasLeases(s)", to: "!.leaderContact = FALSE" }],
    expected: [{ model: "lease-restart", name: "LeasesAreFresh" }]
  },
  {
    id: "Q09c",
    rule: "diss. 6.4.1",
    title: "a late reply with a higher term lets a follower vote during a lease",
    edits: [{ file: election, from: "leaderContact: s.leaderContact && HasLeases(s)", to: "leaderContact: false" }],
    spec: [{
      file: specElection,
      from: "!.leaderContact = s.leaderContact /\\ HasLeases(s)",
      to: "!.leaderContact = FALSE"
    }],
    expected: [{ model: "lease-late-answer", name: "LeasesAreFresh" }]
  },
  {
    id: "Q09d",
    rule: "diss. 4.3",
    title: "during joint consensus, a majority of C_new alone grants a lease",
    edits: [
      { file: read, from: "import { IsQuorum }", to: "import { InForce, IsQuorum }" },
      {
        file: read,
        from: "&& IsQuorum(s, answering(s, (round) => now",
        to: `&& ((ids: ReadonlyArray<ServerId>) => {
    const voters = InForce(s).voters.at(-1)!
    return 2 * ids.filter((j) => voters.includes(j)).length > voters.length
  })(answering(s, (round) => now`
      }
    ],
    spec: [{
      file: specRead,
      from: "IsQuorum(s, {s.id} \\cup {j \\in DOMAIN s.answered : now",
      to: `LET next == InForce(s).voters[Len(InForce(s).voters)]
     IN 2 * Cardinality(next \\cap ({s.id} \\cup {j \\in DOMAIN s.answered : now`
    }, {
      file: specRead,
      from: "s.answered[j] + Settings.lease})",
      to: "s.answered[j] + Settings.lease})) > Cardinality(next)"
    }],
    expected: [{ model: "lease-joint", name: "LeasesAreFresh" }]
  },
  {
    id: "Q13",
    rule: "diss. 6.4",
    title: "a read of an earlier term is confirmed when the same server leads again",
    edits: [read, vouch].map((file) => ({ file, from: " && s.currentTerm === read.term", to: "" })),
    spec: [specRead, specVouch].map((file) => ({ file, from: "  /\\ s.currentTerm = read.term\n", to: "" })),
    expected: [{ model: "zoo-read-outlives", name: "ReadsAreFresh" }]
  },
  {
    id: "Q14",
    rule: "diss. 6.4",
    title: "a server confirms a leader although it has moved to a later term",
    edits: [{ file: vouch, from: "s.currentTerm === term", to: "s.currentTerm >= term" }],
    spec: [{
      file: specVouch,
      from: "Vouches(s, term) == s.currentTerm = term",
      to: "Vouches(s, term) == s.currentTerm >= term"
    }],
    expected: [{ model: "save-then-send", name: "VouchedReadsAreFresh" }]
  },
  {
    id: "Q15",
    rule: "diss. 3.8",
    title: "all messages, not only leadership confirmations, are sent before the state is persisted",
    edits: [{ file: saving, from: "held.length === 0 && same(Found(s), found)", to: "true" }],
    spec: [{ file: specSaving, from: "isSaved == held[i] = {} /\\ Memo1(Found, s) = disk[i]", to: "isSaved == TRUE" }],
    expected: [{ model: "save-then-send", name: "CommittedIsSaved" }]
  },
  {
    id: "Q16",
    rule: "diss. 4.3",
    title: "during joint consensus, a majority of C_new alone confirms a read",
    edits: [
      { file: vouch, from: "import { IsQuorum }", to: "import { InForce }" },
      {
        file: vouch,
        from: "&& IsQuorum(s, [",
        to: `&& ((ids: ReadonlyArray<ServerId>) => {
    const voters = InForce(s).voters.at(-1)!
    return 2 * ids.filter((j) => voters.includes(j)).length > voters.length
  })([`
      }
    ],
    spec: [
      {
        file: specVouch,
        from: "IsQuorum(s, {s.id}",
        to: `LET next == InForce(s).voters[Len(InForce(s).voters)]
     IN Cardinality(next) < 2 * Cardinality(next \\cap ({s.id}`
      },
      { file: specVouch, from: "> read.round})", to: "> read.round}))" }
    ],
    expected: [{ model: "served-read-joint", name: "ServedReadsAreFresh" }]
  },
  {
    id: "Q17",
    rule: "diss. 6.4",
    title: "a leader and the follower that requests a read index count as a quorum in a cluster of any size",
    edits: [{ file: vouch, from: " && ConfirmedBy(s, read, [j])", to: "" }],
    spec: [{ file: specVouch, from: " /\\ ConfirmedBy(s, r, {j})", to: "" }],
    expected: [{ model: "served-read-joint", name: "ServedReadsAreFresh" }]
  },
  {
    id: "Q18",
    rule: "diss. 6.4",
    title: "a follower's request for a read index confirms the leader of any term",
    edits: [{ file: vouch, from: " && read.term === term", to: "" }],
    spec: [{ file: specVouch, from: "r.term = term /\\ ", to: "" }],
    expected: [{ model: "served-read-rounds", name: "ServedReadsAreFresh" }]
  },
  {
    id: "Q19",
    rule: "diss. 6.4",
    title: "a late confirmation of an earlier round confirms a read",
    edits: [{ file: readRound, from: "round.term !== term || round.number !== number", to: "round.term !== term" }],
    spec: [{ file: specReadRound, from: "round.term # term \\/ round.number # number", to: "round.term # term" }],
    expected: [{ model: "served-read-rounds", name: "ServedReadsAreFresh" }]
  },
  {
    id: "Q20",
    rule: "diss. 6.4",
    title: "a follower reads at the read index of an earlier round",
    edits: [{ file: readRound, from: "round.read !== null || round.number !== number", to: "round.read !== null" }],
    spec: [{ file: specReadRound, from: "round.read # Nil \\/ round.number # number", to: "round.read # Nil" }],
    expected: [{ model: "served-read-rounds", name: "ServedReadsAreFresh" }]
  },
  {
    id: "Q21",
    rule: "diss. 6.4",
    title: "the rejection of a snapshot chunk of an earlier term echoes its round, and so confirms a read",
    edits: [{ file: snapshot, from: "0, 0, false, 0)", to: "0, 0, false, m.round)" }],
    spec: [{ file: specSnapshot, from: "0, 0, FALSE, 0)", to: "0, 0, FALSE, m.round)" }],
    expected: [{ model: "read-late-chunk", name: "ReadsAreFresh" }]
  },
  {
    id: "T03",
    rule: "diss. 6.4.1",
    title: "a leader keeps its lease after it starts a leadership transfer",
    edits: [{ file: read, from: "!s.handedOver && ", to: "" }],
    spec: [{ file: specRead, from: "  /\\ ~ s.handedOver\n", to: "" }],
    expected: [{ model: "lease-transfer", name: "LeasesAreFresh" }]
  },
  {
    id: "T04",
    rule: "diss. 3.10",
    title: "a TimeoutNow of another term starts an election",
    // No property forbids it: it is a campaign like any other, too soon.
    edits: [{ file: transfer, from: "m.term !== s.currentTerm || ", to: "" }],
    expected: [{ model: "hand-over", name: "Dead" }]
  },
  {
    id: "T05",
    rule: "diss. 4.2.3",
    title: "every RequestVote claims to be part of a leadership transfer",
    edits: [{ file: election, from: "RequestVote(c, j, transfer)", to: "RequestVote(c, j, true)" }],
    spec: [{ file: specElection, from: "RequestVote(c, j, transfer)", to: "RequestVote(c, j, TRUE)" }],
    expected: [{ model: "lease-late-answer", name: "LeasesAreFresh" }]
  },
  {
    id: "Q22",
    rule: "diss. 6.4",
    title: "a leader that is the only member in its snapshot confirms a read alone",
    edits: [{
      file: read,
      from: "IsQuorum(s, answering(s, (round) => round > read.round))",
      to: "(s.snapshot.members.length === 1 || IsQuorum(s, answering(s, (round) => round > read.round)))"
    }],
    spec: [{
      file: specRead,
      from: "IsQuorum(s, {s.id} \\cup {j \\in DOMAIN s.answered : s.answered[j] > read.round})",
      to: "(Cardinality(Members(s.snapshot.configuration)) = 1"
        + " \\/ IsQuorum(s, {s.id} \\cup {j \\in DOMAIN s.answered : s.answered[j] > read.round}))"
    }],
    expected: [{ model: "zoo-grown-read", name: "ReadsAreFresh" }]
  },
  {
    id: "Q23",
    rule: "diss. 6.4",
    title: "a read waits for what the leader has applied, and not for what it has committed",
    edits: [{ file: read, from: "index: s.commitIndex", to: "index: s.lastApplied" }],
    spec: [{ file: specRead, from: "index |-> s.commitIndex", to: "index |-> s.lastApplied" }],
    expected: [{ model: "read-apply", name: "ReadsAreFresh" }]
  },
  {
    id: "Q24",
    rule: "diss. 6.4",
    title: "heartbeats of a later term confirm a round of reads that began in an earlier one",
    edits: [{ file: vouch, from: " && s.currentTerm === read.term", to: "" }],
    expected: [{ model: "zoo-round-outlives", name: "ServedReadsAreFresh" }]
  }
]
