/** The rules of Figure 2 of the Raft paper, in our own words. `node test/docs/figure2.ts` renews the manual's page. */
import type { Rule, RuleGroup } from "./Figure2.ts"

const allServers: ReadonlyArray<Rule> = [
  {
    id: "A1",
    title: "Apply what is committed",
    sentence:
      "A server executes committed entries one by one, in log order, until `lastApplied` reaches `commitIndex`.",
    places: [{ module: "Commit", name: "Apply" }],
    without: "A server that runs ahead of `commitIndex` executes a command that a later leader may replace.",
    bugs: [{ mutant: "C06", breaks: "CommitFits" }]
  },
  {
    id: "A2",
    title: "Yield to a later term",
    sentence:
      "A server that sees a later term in any message adopts that term, and becomes a follower with an unused vote.",
    differs: "With CheckQuorum, a server in contact with a leader ignores a RequestVote and its term, except in a "
      + "leadership transfer. Such a server also ignores a PreVote request.",
    places: [{ module: "Election", name: "UpdateTerm" }],
    without: "A leader that takes the new term but keeps its role leads a term that it never won.",
    bugs: [{ mutant: "E13", breaks: "MayWin" }]
  },
  {
    id: "State",
    title: "Remember across a crash",
    sentence:
      "A server saves its term, its vote and its log before it sends a message. A restart resets everything else.",
    differs: "By default, a leader sends new entries while it saves them, and counts its own copy only once it is "
      + "saved. A snapshot survives too. `commitIndex` and `lastApplied` then restart at the snapshot's last index.",
    places: [{ module: "Raft", name: "Restart" }],
    without: "A server that forgets its vote can vote again in the same term, so two candidates can win that term.",
    bugs: [{ mutant: "E01", breaks: "VoteIsRemembered" }, { mutant: "E02", breaks: "MayFollow" }]
  }
]

const followers: ReadonlyArray<Rule> = [
  {
    id: "F1",
    title: "Reply to requests",
    sentence: "A follower sends nothing of its own accord. It only replies to RequestVote and AppendEntries.",
    differs: "A follower also replies to PreVote and InstallSnapshot, and asks the leader for the index of a read.",
    places: [{ module: "Raft", name: "Handle" }],
    without:
      "Progress is lost: without replies, no candidate wins and no entry commits. To the others, a silent follower "
      + "looks like a network that loses messages.",
    bugs: []
  },
  {
    id: "F2",
    title: "Time out",
    sentence:
      "A follower becomes a candidate when its election timer runs out. The timer starts again when the follower "
      + "hears from the leader of its term, or grants a vote.",
    differs: "With PreVote, the follower first asks whether it could win. A learner never starts an election.",
    places: [{ module: "Election", name: "Timeout" }],
    without:
      "Progress is lost: a crashed leader is never replaced. If a refused vote restarts the timer too, a candidate "
      + "that cannot win keeps the others from trying.",
    bugs: [{ mutant: "E14" }]
  }
]

const candidates: ReadonlyArray<Rule> = [
  {
    id: "C1",
    title: "Start an election",
    sentence: "A candidate opens the next term with one vote, its own. It restarts its timer, and sends RequestVote to "
      + "the other servers.",
    differs: "A lost RequestVote is not sent again. The candidate asks again in its next term.",
    places: [{ module: "Election", name: "Campaign" }],
    without: "A candidate that keeps the votes of its last election can win a term in which no majority voted for it.",
    bugs: [{ mutant: "E11", breaks: "MayWin" }]
  },
  {
    id: "C2",
    title: "Win with a majority",
    sentence: "A candidate becomes the leader once more than half of all servers have voted for it in this term.",
    places: [{ module: "Election", name: "HandleRequestVoteResponse" }],
    without:
      "Any two majorities share a server, and that server votes once in a term. With half of the votes, or with votes "
      + "of an earlier term, two candidates can both win.",
    bugs: [{ mutant: "E09", breaks: "MayWin" }, { mutant: "E22", breaks: "MayCommit" }]
  },
  {
    id: "C3",
    title: "Concede to the winner",
    sentence: "A candidate that hears from a leader of its own term has lost the election, and becomes a follower. "
      + "It keeps its vote for itself, because the term has not changed.",
    places: [{ module: "Election", name: "Follow" }],
    without: "Progress suffers: the loser receives no entries, and its next election deposes a working leader. With "
      + "PreVote, it may never catch up.",
    bugs: [{ mutant: "E12" }]
  },
  {
    id: "C4",
    title: "Try again",
    sentence: "A candidate whose timer runs out before the election is decided starts another one, in the next term.",
    places: [{ module: "Election", name: "Timeout" }],
    without: "Progress is lost: after a split vote, all candidates wait forever.",
    bugs: [{ mutant: "E16" }]
  }
]

const leaders: ReadonlyArray<Rule> = [
  {
    id: "L1",
    title: "Send heartbeats",
    sentence:
      "A leader sends AppendEntries to every follower as soon as it wins, and then at regular intervals, so that "
      + "no election timer runs out.",
    differs:
      "The first AppendEntries is not empty. It carries a no-op entry, with which the entries of earlier terms commit.",
    places: [{ module: "Replication", name: "HeartbeatTimeout" }, { module: "Election", name: "BecomeLeader" }],
    without: "Progress suffers: followers depose every idle leader. Safety needs only that the "
      + "heartbeats stop when the leader is deposed.",
    bugs: [{ mutant: "E25", breaks: "Means" }]
  },
  {
    id: "L2",
    title: "Append a client's command",
    sentence: "Only a leader accepts a command. It adds the command to the end of its log, and replies to the client "
      + "after it has applied that entry.",
    differs: "A leader with too many uncommitted entries refuses the command (`maxUncommittedBytes`).",
    places: [{ module: "Replication", name: "ClientRequest" }],
    without: "If followers accept commands too, two logs get different entries with the same index and term.",
    bugs: [{ mutant: "R26", breaks: "Holds" }]
  },
  {
    id: "L3",
    title: "Send what a follower lacks",
    sentence: "A leader sends each follower its entries from that follower's `nextIndex` on.",
    differs: "Once the logs match, the leader advances `nextIndex` as it sends, and does not wait for the reply. "
      + "`maxInflight` limits how far it runs ahead. A follower that needs compacted entries gets the snapshot.",
    places: [{ module: "Replication", name: "Replicate" }, { module: "Replication", name: "Probe" }],
    without: "Progress is lost: an entry that never reaches a majority never commits.",
    bugs: [{ mutant: "R17" }]
  },
  {
    id: "L3a",
    title: "Record a success",
    sentence:
      "When a follower accepts, the leader moves that follower's `matchIndex` to the end of the accepted request, "
      + "and its `nextIndex` past it.",
    places: [{ module: "Replication", name: "Matched" }],
    without:
      "A leader that credits a follower with more than it has accepted commits an entry that no majority stores.",
    bugs: [{ mutant: "R07", breaks: "MayCommit" }, { mutant: "R09", breaks: "MayCommit" }]
  },
  {
    id: "L3b",
    title: "Back up after a mismatch",
    sentence: "When a follower reports that the logs do not match, the leader lowers that follower's `nextIndex` and "
      + "sends again from there.",
    differs: "The leader goes back by a whole term at a time, not by one entry.",
    places: [{ module: "Replication", name: "BackUp" }, { module: "Replication", name: "HandleAppendEntriesResponse" }],
    without: "Progress is lost: a follower whose log differs rejects the same request forever. The proof "
      + "needs only that the leader goes back, and never forward.",
    bugs: [{ mutant: "R13", breaks: "Means" }]
  },
  {
    id: "L4",
    title: "Commit on a majority",
    sentence: "A leader commits an entry of its own term once `matchIndex` shows it on more than half of all servers. "
      + "All entries before it commit with it.",
    places: [{ module: "Commit", name: "AdvanceCommitIndex" }],
    without: "An entry of an earlier term can be overwritten although a majority stores it (Figure 8 of the paper). A "
      + "leader that commits it by counting can lose a committed write.",
    bugs: [{ mutant: "C01", breaks: "IsOfOwnTerm" }]
  }
]

const vote = { module: "Election", name: "HandleRequestVoteRequest" } as const

const requestVote: ReadonlyArray<Rule> = [
  {
    id: "RV1",
    title: "Refuse an old candidate",
    sentence: "A server refuses its vote to a candidate whose term is older than its own.",
    places: [vote],
    without: "The server spends this term's vote on an election that is over. No model shows a violated invariant, "
      + "but the proof no longer holds.",
    bugs: [{ mutant: "RV1", breaks: "MayVote" }]
  },
  {
    id: "RV2",
    title: "Vote once, and compare logs",
    sentence: "A server grants its vote unless it has voted for another server in this term, or the candidate's log is "
      + "behind its own. A log is behind if it ends in an older term, or ends in the same term and is shorter.",
    places: [vote, { module: "Election", name: "UpToDate" }],
    without: "A second vote allows two leaders in one term. A vote for a log that is behind elects a leader that lacks "
      + "committed entries.",
    bugs: [{ mutant: "E07", breaks: "HasVoteLeft" }, { mutant: "E04", breaks: "IsUpToDate" }]
  }
]

const append = { module: "Replication", name: "HandleAppendEntriesRequest" } as const

const appendEntries: ReadonlyArray<Rule> = [
  {
    id: "AE1",
    title: "Reject an old leader",
    sentence:
      "A server rejects a request whose term is older than its own. The reply tells the old leader the new term.",
    places: [append],
    without: "A deposed leader collects successes, and commits entries that the new leader does not have.",
    bugs: [{ mutant: "R25", breaks: "MayAccept" }]
  },
  {
    id: "AE2",
    title: "Check the previous entry",
    sentence:
      "A follower rejects the request unless its own log has the term `prevLogTerm` at the index `prevLogIndex`.",
    differs: "An index that the follower's snapshot covers always passes, because the entry there is committed.",
    places: [append],
    without:
      "A follower attaches the leader's entries to a different history. Two logs then share an entry, but differ "
      + "before it.",
    bugs: [{ mutant: "R06", breaks: "Holds" }]
  },
  {
    id: "AE3",
    title: "Cut at a conflict",
    sentence:
      "Where the follower's log and the request have different terms at one index, the follower discards its log "
      + "from that index on. Without such a conflict it discards nothing.",
    places: [append, { module: "Replication", name: "firstNew" }],
    without:
      "A follower that keeps a conflicting entry applies the wrong command. One that cuts at every request lets a "
      + "delayed request erase entries that it has acknowledged.",
    bugs: [{ mutant: "R21", breaks: "Holds" }, { mutant: "R02", breaks: "Holds" }]
  },
  {
    id: "AE4",
    title: "Add the missing entries",
    sentence: "The follower stores those entries of the request that it does not have yet.",
    places: [append],
    without: "A follower that appends without looking stores the entries of a repeated request twice.",
    bugs: [{ mutant: "R16", breaks: "Holds" }]
  },
  {
    id: "AE5",
    title: "Learn what is committed",
    sentence:
      "The follower raises its `commitIndex` to `leaderCommit`, but not beyond the last entry that this request "
      + "has shown to match.",
    differs: "`commitIndex` never falls. Read literally, the figure lets a request that ends early lower it.",
    places: [append],
    without: "A follower that takes `leaderCommit` as it is commits leftover entries that the leader does not have.",
    bugs: [{ mutant: "R04", breaks: "CommitFits" }]
  }
]

export const ruleGroups: ReadonlyArray<RuleGroup> = [
  { title: "Every server", label: "Any server", rules: allServers },
  { title: "A follower", label: "Follower", rules: followers },
  { title: "A candidate", label: "Candidate", rules: candidates },
  { title: "A leader", label: "Leader", rules: leaders },
  { title: "On receiving RequestVote", label: "RequestVote", rules: requestVote },
  { title: "On receiving AppendEntries", label: "AppendEntries", rules: appendEntries }
]

export const figure2Rules: ReadonlyArray<Rule> = ruleGroups.flatMap(({ rules }) => rules)

/** The rules that a function of `src/raft` implements, in the order of the figure. */
export const rulesOf = (functionName: string): ReadonlyArray<Rule> =>
  figure2Rules.filter(({ places }) => places.some(({ name }) => name === functionName))
