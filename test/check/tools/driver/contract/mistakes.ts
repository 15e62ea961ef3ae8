/** Typical mistakes of students, by the first stage that must find them. */
import type { Stage } from "../../../../../check/tools/driver/stages/grade.ts"

/** `expected` has the method and the rule. Each pair of the other texts is an edit of `raft.ts`. */
type Mistake = readonly [name: string, expected: string, ...edits: ReadonlyArray<string>]

export type Mistakes = Partial<Record<Stage, ReadonlyArray<Mistake>>>

export const inExample: Mistakes = {
  election: [
    [
      "every message resets the timer",
      "receive F2",
      "    if (message.term > this.term) {\n",
      '    if (this.role !== "leader") this.resetElectionTimer()\n    if (message.term > this.term) {\n'
    ],
    [
      "a refused vote resets the timer",
      "grantVote F2",
      "    const upToDate",
      '    if (this.role !== "leader") this.resetElectionTimer()\n    const upToDate'
    ],
    [
      "a granted vote does not reset the timer",
      "grantVote F2",
      "    this.vote = candidate\n    this.resetElectionTimer()\n",
      "    this.vote = candidate\n"
    ],
    [
      "a heartbeat does not reset the timer",
      "receive F2",
      '        this.role = "follower"\n        this.resetElectionTimer()\n',
      '        this.role = "follower"\n'
    ],
    [
      "a stale heartbeat resets the timer",
      "receive F2",
      "        if (!current) return",
      '        if (this.role !== "leader") this.resetElectionTimer()\n        if (!current) return'
    ],
    ["a campaign does not reset the timer", "campaign C1", "new Set()\n    this.resetElectionTimer()", "new Set()"],
    [
      "a deposed leader keeps the heartbeat's timer",
      "receive F2",
      'if (this.role === "leader") this.resetElectionTimer()',
      ""
    ],
    ["a fixed timeout", "resetElectionTimer Timeouts", "this.host.random() *", "0.5 *"],
    [
      "a fixed timeout after a campaign",
      "campaign Timeouts",
      "new Set()\n    this.resetElectionTimer()",
      "new Set()\n    this.timerMs = 200"
    ],
    ["Math.random", "resetElectionTimer Timeouts", "this.host.random()", "Math.random()"],
    [
      "a candidate never tries again",
      "tick C4",
      "else this.campaign()",
      'else if (this.role === "follower") this.campaign()'
    ],
    ["a leader campaigns", "tick L1", 'if (this.role === "leader") this.broadcast()\n    else this', "this"],
    [
      "a leader sends no heartbeats",
      "tick L1",
      'if (this.role === "leader") this.broadcast()\n    else this',
      'if (this.role !== "leader") this'
    ],
    ["rare heartbeats", "broadcast L1", "this.timerMs = HEARTBEAT_MS", "this.resetElectionTimer()"],
    ["heartbeats at every tick", "broadcast L1", "this.timerMs = HEARTBEAT_MS", ""],
    ["no heartbeat after the election", "countVote L1", "[peer, 0]))\n    this.broadcast()", "[peer, 0]))"],
    [
      "a candidate stays one",
      "receive C3",
      '        this.role = "follower"\n        this.resetElectionTimer()\n',
      "        this.resetElectionTimer()\n"
    ],
    [
      "a leader stays one in a later term",
      "receive A2",
      '      this.role = "follower"\n      this.term',
      "      this.term"
    ],
    ["a vote is kept in a later term", "receive A2", "      this.vote = null\n", ""],
    [
      "the term of a reply is ignored",
      "receive A2",
      "message.term > this.term",
      'message.term > this.term && message.type !== "Vote"'
    ],
    ["an equal term clears the vote", "receive RV2|A2", "message.term > this.term", "message.term >= this.term"],
    ["a vote for an earlier term", "receive RV1", "current && this.grantVote", "this.grantVote"],
    [
      "a vote is not recorded",
      "grantVote RV2",
      "    this.vote = candidate\n    this.resetElectionTimer()\n",
      "    this.resetElectionTimer()\n"
    ],
    ["two votes in a term", "grantVote RV2", "(this.vote ?? candidate) !== candidate", "false"],
    ["an equal log is refused", "grantVote RV2", "index >= ownIndex", "index > ownIndex"],
    ["a campaign in the same term", "campaign C1", "this.term += 1", ""],
    ["no vote for itself", "campaign C1", "this.vote = this.id", "this.vote = null"],
    ["the own vote is not counted", "campaign C2", "    this.countVote(this.id)\n", ""],
    ["the votes of an earlier election are kept", "campaign C1", "    this.votes = new Set()\n", ""],
    ["a refusal is counted", "receive C2", "message.granted && ", ""],
    ["a vote of an earlier term is counted", "receive C2", "current && message.granted", "message.granted"],
    ["a repeated vote is counted twice", "countVote C2", "add(voter)", "add(this.votes.size + 10)"],
    [
      "a broadcast reaches only one peer",
      "broadcast L1",
      "this.peers) this.replicate",
      "this.peers.slice(1)) this.replicate"
    ],
    [
      "a heartbeat is never sent",
      "replicate L1",
      "    const prev = this.next",
      "    if (peer) return\n    const prev = this.next"
    ],
    ["the timeout is too short", "resetElectionTimer F2|C1", "min + this.host.random() * (max - min)", "20"],
    ["a message has the next term", "send C1", "from: this.id, term: this.term", "from: this.id, term: this.term + 1"],
    ["a unanimous election", "isMajority C2", "2 * count >", "count >="]
  ],
  replication: [
    [
      "a follower takes the leader's commit index as it is",
      "append AE5",
      "Math.min(leaderCommit, match)",
      "leaderCommit"
    ],
    ["a leader counts a late vote", "receive C2", ' && this.role === "candidate"', ""],
    [
      "a rejection of an earlier term counts",
      "receive L3b",
      'current && this.role === "leader") this.retry',
      'this.role === "leader") this.retry'
    ],
    [
      "a candidate claims its current term",
      "campaign C1",
      "last: this.position(this.lastIndex())",
      "last: [this.lastIndex(), this.term]"
    ],
    [
      "a vote compares only lengths",
      "grantVote RV2",
      "term > ownTerm || (term === ownTerm && index >= ownIndex)",
      "index >= ownIndex"
    ],
    [
      "a vote compares only terms",
      "grantVote RV2",
      "term > ownTerm || (term === ownTerm && index >= ownIndex)",
      "term >= ownTerm"
    ],
    [
      "a vote needs both a later term and a longer log",
      "grantVote RV2",
      "term > ownTerm || (term === ownTerm && index >= ownIndex)",
      "term >= ownTerm && index >= ownIndex"
    ],
    [
      "a follower accepts a proposal",
      "propose L2",
      '    if (this.role !== "leader") return\n    this.log',
      "    this.log"
    ],
    ["an acknowledgment at the proposal", "propose L2", "this.waiting.add(value)", "this.host.acknowledge(value)"],
    ["a client is forgotten", "propose L2", "this.waiting.add(value)", ""],
    [
      "a no-op of zero",
      "countVote L1",
      '    this.role = "leader"\n',
      '    this.role = "leader"\n    this.log.push([this.term, 0])\n'
    ],
    ["nextIndex starts too high", "countVote L3", "this.lastIndex() + 1]", "this.lastIndex() + 2]"],
    [
      "matchIndex starts at the last index",
      "countVote L3a",
      "[peer, 0]",
      "[peer, this.lastIndex()]",
      "if (index <= this.match.get(peer)!) return\n",
      ""
    ],
    ["prev has the current term", "replicate L3", "prev: this.position(prev)", "prev: [prev, this.term]"],
    ["prev is nextIndex", "replicate L3", "this.next.get(peer)! - 1", "this.next.get(peer)!"],
    ["the entries begin too late", "replicate L3", "this.entriesAfter(prev)", "this.entriesAfter(prev + 1)"],
    ["no entries are sent", "replicate L3", "this.entriesAfter(prev)", "[]"],
    [
      "the last index is sent as the commit index",
      "replicate L3",
      "commit: this.commit })",
      "commit: this.lastIndex() })"
    ],
    ["the commit index is not sent", "replicate L3", "commit: this.commit })", "commit: 0 })"],
    ["a rejection is ignored", "retry L3b", "this.next.set(peer, next)", "return"],
    ["a rejection points to the end of the log", "append L3b", "next: this.commit + 1", "next: this.lastIndex() + 1"],
    [
      "nextIndex never advances",
      "recordMatch L3a",
      "    this.next.set(peer, Math.min(index, this.lastIndex()) + 1)\n",
      ""
    ],
    [
      "a reply confirms the whole log",
      "recordMatch L3a",
      "    this.match.set(peer, index)\n",
      "    this.match.set(peer, index = this.lastIndex())\n"
    ],
    ["a reply of an earlier term counts", "receive L4", "(current) && this.role", "this.role"],
    ["the commit of an earlier term", "recordMatch L4", "this.termAt(index) === this.term", "true"],
    ["a commit with one reply", "recordMatch L4", " || !this.isMajority(copies)", ""],
    ["a unanimous commit", "recordMatch L4", "!this.isMajority(copies)", "copies <= this.peers.length"],
    [
      "a stale leader is obeyed",
      "receive AE1",
      "if (!current) return",
      'if (!current && this.role !== "follower") return'
    ],
    [
      "the term of prev is not compared",
      "append AE2",
      "if (this.termAt(prev) !== prevTerm)",
      "if (prev > this.lastIndex())"
    ],
    [
      "a heartbeat is not checked",
      "append AE2",
      "if (this.termAt(prev) !== prevTerm)",
      "if (entries.length > 0 && this.termAt(prev) !== prevTerm)"
    ],
    [
      "every request truncates",
      "append AE3",
      "if (fresh >= 0) this.log = [...this.log.slice(0, prev + fresh - this.snapshot[0]), ...entries.slice(fresh)]",
      "this.log = [...this.log.slice(0, prev - this.snapshot[0]), ...entries]"
    ],
    [
      "entries are appended blindly",
      "append AE3|AE4",
      "if (fresh >= 0) this.log = [...this.log.slice(0, prev + fresh - this.snapshot[0]), ...entries.slice(fresh)]",
      "this.log.push(...entries)"
    ],
    [
      "a conflict keeps the later entries",
      "append AE3",
      "if (fresh >= 0) this.log = [...this.log.slice(0, prev + fresh - this.snapshot[0]), ...entries.slice(fresh)]",
      "entries.forEach((it, n) => this.log[prev + n] = it)"
    ],
    ["a reply covers the whole log", "append L3a", '"Appended", match }', '"Appended", match: this.lastIndex() }'],
    ["a reply counts the entries", "append L3a", '"Appended", match }', '"Appended", match: entries.length }'],
    [
      "a follower commits up to its log's end",
      "append AE5",
      "Math.min(leaderCommit, match)",
      "leaderCommit",
      "this.entriesAfter(prev)",
      "this.entriesAfter(prev).slice(0, 1)"
    ],
    ["a follower never commits", "append AE5", "this.commitUpTo(Math.min(leaderCommit, match))", ""],
    [
      "a follower commits without applying",
      "append A1",
      "this.commitUpTo(Math.min(leaderCommit, match))",
      "this.commit = Math.max(this.commit, Math.min(leaderCommit, match))"
    ],
    [
      "only a leader advances its commit index",
      "commitUpTo AE5",
      "    while (this.commit <",
      '    while (this.role === "leader" && this.commit <'
    ],
    [
      "a candidate claims its last committed entry",
      "campaign C1",
      "last: this.position(this.lastIndex())",
      "last: this.position(this.commit)"
    ],
    ["the applied index is one too low", "commitUpTo A1", "++this.commit", "this.commit++"],
    ["the sum is not kept", "commitUpTo A1", "this.sum += value ?? 0", ""],
    ["every server acknowledges", "commitUpTo L2", "this.waiting.delete(value)", "true"],
    ["nobody acknowledges", "commitUpTo L2", "this.host.acknowledge(value)", "{}"]
  ],
  persistence: [
    ["the vote is not saved", "saved State", "term: this.term, vote,", "term: this.term, vote: null,"],
    ["the term is not saved", "saved State", "{ term: this.term, vote", "{ term: 0, vote"],
    ["only committed entries are saved", "saved State", "log: this.log }", "log: this.log.slice(0, this.commit) }"],
    ["the vote is not restored", "constructor State", "this.vote = saved.vote", "this.vote = null"],
    [
      "a restart commits the whole log",
      "constructor State|Compaction",
      "this.commit = saved.snapshot[0]",
      "this.commit = saved.log.length"
    ]
  ],
  snapshots: [
    [
      "the snapshot has the current term",
      "compact Compaction",
      "snapshot = this.position(this.commit)",
      "snapshot: Position = [this.commit, this.term]"
    ],
    [
      "a compaction drops the whole log",
      "compact Compaction",
      "this.log = this.entriesAfter(this.commit)",
      "this.log = []"
    ],
    [
      "a compaction takes uncommitted entries",
      "compact Compaction",
      "this.position(this.commit)",
      "this.position(this.lastIndex())"
    ],
    ["a compaction does not keep the state", "compact Compaction", "this.snapshotSum = this.sum\n", "\n"],
    ["the live state is saved", "saved Compaction", "snapshotSum: this.snapshotSum", "snapshotSum: this.sum"],
    ["the live state is sent", "replicate Compaction", "snapshotSum: sum } = this", "sum } = this"],
    ["no snapshot is sent", "replicate L3", "prev < snapshot[0]", "false"],
    [
      "a snapshot is sent too eagerly",
      "replicate L3a",
      "prev < snapshot[0]",
      "prev <= snapshot[0] && prev > 0 || prev < snapshot[0]"
    ],
    [
      "a request below the snapshot is rejected",
      "append AE2",
      '{ type: "Appended", match: this.snapshot[0] }',
      '{ type: "Rejected", next: prev }'
    ],
    ["an old snapshot is installed", "install IS5", "else if (index > this.commit)", "else"],
    ["a snapshot always discards the log", "install IS6", "if (inLog) this", "if (false) this"],
    [
      "a snapshot is compared by its index",
      "install IS7",
      "this.termAt(index) === term\n",
      "index <= this.lastIndex()\n"
    ],
    ["a snapshot keeps a conflicting log", "install IS7", "      this.log = []\n", ""],
    ["a snapshot does not set the commit index", "install IS8", "      this.commit = index\n", ""],
    ["a snapshot does not set the state", "install IS8", "this.sum = this.snapshotSum = sum", "this.snapshotSum = sum"],
    [
      "an installed snapshot's state is not kept",
      "install Compaction",
      "this.sum = this.snapshotSum = sum",
      "this.sum = sum"
    ]
  ]
}

export const inOther: Mistakes = {
  election: [
    [
      "every request for a vote resets the timer",
      "onRequestVote F2",
      "    const isFresh",
      "    this.rearm()\n    const isFresh"
    ],
    ["a heartbeat does not reset the timer", "onAppend F2", '"follower"\n    this.rearm()', '"follower"'],
    ["a granted vote does not reset the timer", "onRequestVote F2", "m.from\n      this.rearm()", "m.from"],
    ["a campaign does not reset the timer", "startElection C1", "    this.rearm()\n    this.term++", "    this.term++"],
    ["the timeout is drawn only once", "rearm Timeouts", "this.limit = E", "this.limit ||= E"],
    ["a candidate stays one", "onAppend C3", '    this.role = "follower"\n    this.rearm()', "    this.rearm()"],
    ["a vote is kept in a later term", "stepDown A2", "    this.vote = null\n", ""],
    [
      "a vote of an earlier term is counted",
      "onVote C2",
      'm.term < this.term || this.role !== "candidate"',
      'this.role !== "candidate"'
    ],
    ["a repeated vote is counted twice", "onVote C2", " || this.ballots.includes(m.from)", ""],
    [
      "the votes of an earlier election are kept",
      "startElection C1|C2",
      "this.ballots = [this.id]",
      "this.ballots = [...new Set([...this.ballots, this.id])]"
    ],
    ["the own vote is not counted", "startElection C2", "this.ballots = [this.id]", "this.ballots = []"],
    ["no heartbeat after the election", "becomeLeader L1", "    this.beat()\n  }", "  }"]
  ],
  replication: [
    ["matchIndex survives a term", "becomeLeader L3a", "match: 0 }", "match: this.progress.get(peer)?.match ?? 0 }"],
    ["a reply of an earlier term counts", "onAppended L4|L3", " || m.term !== this.term", ""],
    ["the commit of an earlier term", "advanceCommit L4", "if (this.termOf(index) === this.term) ", ""],
    ["the highest match is committed", "advanceCommit L4", "matches.length >> 1", "1"],
    [
      "nextIndex skips an entry",
      "onAppended L3",
      "progress.next, progress.match + 1",
      "progress.next, progress.match + 2"
    ],
    [
      "a deposed leader retries",
      "onRejected F1",
      'm.term < this.term || this.role !== "leader"',
      "m.term < this.term || this.progress.size === 0"
    ],
    [
      "a follower commits beyond the request",
      "onAppend AE5",
      "Math.min(m.commit, index)",
      "m.commit",
      "this.log.slice(prev - this.snapshot[0])",
      "this.log.slice(prev - this.snapshot[0]).slice(0, 1)"
    ],
    ["a client is forgotten", "propose L2", "this.clients.add(value)", ""],
    ["the leader needs every server", "advanceCommit L4", "matches.length >> 1", "matches.length - 1"],
    ["the leader does not commit", "onAppended L4", "    this.advanceCommit()\n", ""]
  ],
  snapshots: [
    ["the live state is sent", "sendTo Compaction", "sum: this.base })", "sum: this.sum })"],
    ["the live state is saved", "saved Compaction", "snapshotSum: this.base", "snapshotSum: this.sum"],
    ["a compaction does not keep the state", "compact Compaction", "    this.base = this.sum\n", ""],
    [
      "a snapshot does not reset the timer",
      "onSnapshot F2",
      '    this.rearm()\n    this.role = "follower"',
      '    this.role = "follower"'
    ],
    [
      "a snapshot of a stale leader is accepted",
      "onSnapshot IS1",
      "if (m.term !== this.term) return",
      'if (m.term !== this.term && this.role !== "follower") return'
    ],
    [
      "a snapshot gets no reply",
      "onSnapshot F1",
      '    this.post(m.from, { type: "Appended", match: m.snapshot[0] })\n',
      ""
    ]
  ]
}
