/** Bugs to inject into etcd's raft, as text replacements, and the fix for one real bug of hashicorp/raft. */

export interface Mistake {
  readonly name: string
  /** Where it was found: the project, and the number of its issue or pull request. */
  readonly source?: string
  /** In a file of the module, a text that is there once becomes another one. */
  readonly changes?: ReadonlyArray<readonly [file: string, from: string, to: string]>
  /** Instead: what the program that uses the library doesn't save. */
  readonly forget?: string
}

const inRaft = (from: string, to: string) => [["raft.go", from, to]] as const
const inLog = (from: string, to: string) => [["log.go", from, to]] as const
const inQuorum = (from: string, to: string) => [["quorum/majority.go", from, to]] as const

/** Takes messages of earlier terms, too. */
const alsoEarlier = (types: string) =>
  inRaft("\tcase m.GetTerm() < r.Term:\n", `\tcase m.GetTerm() < r.Term && !(${types}):\n`)

export const mistakes: ReadonlyArray<Mistake> = [
  { name: "vote forgotten at restart", changes: inRaft("r.Vote = state.GetVote()", "r.Vote = None") },
  { name: "votes twice a term", changes: inRaft("canVote := r.Vote == m.GetFrom() ||", "canVote := true ||") },
  { name: "no up-to-date check", changes: inRaft("if canVote && r.raftLog.isUpToDate(candLastID) {", "if canVote {") },
  {
    name: "longer log wins, whatever its term",
    changes: inLog(
      "return their.term > our.term || their.term == our.term && their.index >= our.index",
      "return their.index >= our.index"
    )
  },
  {
    name: "commits entries of earlier terms by counting",
    changes: inLog("at.index > l.committed && l.matchTerm(at)", "at.index > l.committed")
  },
  {
    name: "truncates on every append",
    changes: inLog(
      "ci := l.findConflict(a.entries)\n",
      "ci := l.findConflict(a.entries)\n\tif next := a.prev.index + 1; len(a.entries) > 0 && next > l.committed {\n\t\tci = next\n\t}\n"
    )
  },
  {
    name: "no check of prevLogIndex",
    changes: inLog("if !l.matchTerm(a.prev) {", "if a.prev.index > l.lastIndex() {")
  },
  {
    name: "heartbeat commits beyond what matches",
    changes: [
      ...inRaft("commit := min(pr.Match, r.raftLog.committed)", "commit := r.raftLog.committed"),
      ...inRaft("r.raftLog.commitTo(m.GetCommit())", "r.raftLog.commitTo(min(m.GetCommit(), r.raftLog.lastIndex()))")
    ]
  },
  {
    name: "hears leaders of earlier terms",
    changes: alsoEarlier("r.state == StateFollower && (m.GetType() == pb.MsgApp || m.GetType() == pb.MsgHeartbeat)")
  },
  { name: "half is enough to commit", changes: inQuorum("pos := n - (n/2 + 1)", "pos := n - max(1, n/2)") },
  { name: "half is enough to elect", changes: inQuorum("q := len(c)/2 + 1", "q := max(1, len(c)/2)") },
  { name: "campaigns again in its term", changes: inRaft("r.reset(r.Term + 1)", "r.reset(max(r.Term, 1))") },
  {
    name: "a rejection counts as success",
    changes: inRaft("if m.GetReject() {\n\t\t\t// RejectHint is", "if false {\n\t\t\t// RejectHint is")
  },
  {
    name: "votes of earlier terms count",
    changes: alsoEarlier("r.state == StateCandidate && m.GetType() == pb.MsgVoteResp")
  },
  {
    name: "overlapping changes of members",
    changes: inRaft('failedCheck != "" && !r.disableConfChangeValidation', "false")
  },
  {
    name: "acknowledgements of earlier terms count",
    changes: alsoEarlier("r.state == StateLeader && m.GetType() == pb.MsgAppResp && !m.GetReject()")
  },
  {
    name: "commits beyond the last new entry",
    changes: inLog("l.commitTo(min(committed, lastnewi))", "l.commitTo(min(committed, l.lastIndex()))")
  },
  { name: "votes aren't saved", forget: "votes" },
  { name: "entries are sometimes not saved", forget: "entries" }
]

/**
 * In hashicorp/raft 1.7.3, who led in a term may go on to send, in that term's name, what a later term has added to its log: then
 * a follower has an entry of a term that it isn't in yet.
 */
export const repaired: Mistake = {
  name: "former leaders send entries of later terms",
  changes: [[
    "replication.go",
    "\tif err := r.setNewLogs(req, nextIndex, lastIndex); err != nil {\n\t\treturn err\n\t}\n",
    "\tif err := r.setNewLogs(req, nextIndex, lastIndex); err != nil {\n\t\treturn err\n\t}\n\tif r.getCurrentTerm() != req.Term {\n\t\treturn ErrNotLeader\n\t}\n"
  ]]
}

/** Bugs that were published of other implementations, as they are in etcd's raft. */
export const published: ReadonlyArray<Mistake> = [
  {
    name: "a vote that comes twice counts twice",
    source: "ktoso/akka-raft #45",
    changes: [[
      "tracker/tracker.go",
      "\tif !ok {\n\t\tp.Votes[id] = v\n\t}\n",
      "\tif !ok {\n\t\tp.Votes[id] = v\n\t} else if v {\n\t\tfor other := range p.Voters.IDs() {\n\t\t\tif _, has := p.Votes[other]; !has {\n\t\t\t\tp.Votes[other] = v\n\t\t\t\tbreak\n\t\t\t}\n\t\t}\n\t}\n"
    ]]
  },
  {
    name: "votes of earlier terms elect",
    source: "ktoso/akka-raft #46",
    changes: alsoEarlier("r.state == StateCandidate && m.GetType() == pb.MsgVoteResp")
  },
  {
    name: "a candidate that steps down forgets its vote",
    source: "ktoso/akka-raft #56",
    changes: inRaft(
      "r.becomeFollower(m.GetTerm(), m.GetFrom()) // always m.Term == r.Term\n\t\tr.handleAppendEntries(m)",
      "r.becomeFollower(m.GetTerm(), m.GetFrom())\n\t\tr.Vote = None\n\t\tr.handleAppendEntries(m)"
    )
  },
  {
    name: "a vote is forgotten when the leader is heard",
    source: "camunda/camunda #5356",
    changes: inRaft(
      "\t\tr.lead = m.GetFrom()\n\t\tr.handleAppendEntries(m)",
      "\t\tr.lead = m.GetFrom()\n\t\tr.Vote = None\n\t\tr.handleAppendEntries(m)"
    )
  },
  {
    name: "a candidate doesn't vote for itself",
    source: "vesoft-inc/nebula #3415",
    changes: inRaft("\tr.Vote = r.id\n\tr.state = StateCandidate", "\tr.state = StateCandidate")
  },
  { name: "term and vote are never saved", source: "NodeDB-Lab/nodedb #161", forget: "state" }
]
