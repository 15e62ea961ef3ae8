/** The state of a server and the four messages of Figure 2, in our own words. */
import type { FieldGroup } from "./Figure2.ts"

export const stateGroups: ReadonlyArray<FieldGroup> = [
  {
    title: "On disk, on every server",
    fields: {
      currentTerm: "The highest term that this server knows of. Terms number the elections, and a server begins at 0.",
      votedFor: "The candidate that has this server's vote in `currentTerm`. It is `null` while the vote is unused.",
      log: "The commands in their order, numbered from 1. Each entry also has the term of the leader that created it."
    }
  },
  {
    title: "In memory, on every server",
    fields: {
      role: "Follower, candidate or leader. A server always starts as a follower.",
      commitIndex: "How far this server knows the log to be committed. A committed entry is never lost or replaced.",
      lastApplied: "How far this server has executed the log. It never exceeds `commitIndex`."
    },
    differs: "The figure has no variable for the role, and PreVote adds the role `preCandidate`. Lockstep also keeps "
      + "a candidate's votes, in `votesGranted`."
  },
  {
    title: "In memory, on a leader, for each follower",
    fields: {
      nextIndex:
        "Where the next AppendEntries to the follower begins. A new leader guesses that the follower lacks nothing.",
      matchIndex: "How far the follower has confirmed that its log equals the leader's. A new leader begins at 0."
    }
  }
]

export const messageGroups: ReadonlyArray<FieldGroup> = [
  {
    title: "RequestVote: a candidate asks for a vote",
    type: "RequestVoteRequest",
    fields: {
      term: "The term that the candidate wants to lead.",
      source: "The candidate. The figure calls it `candidateId`.",
      lastLogIndex: "Where the candidate's log ends.",
      lastLogTerm: "The term of the entry at `lastLogIndex`."
    }
  },
  {
    title: "The reply to RequestVote",
    type: "RequestVoteResponse",
    fields: {
      term: "The voter's term. A candidate that is behind learns it here.",
      voteGranted: "Whether the voter gives its vote."
    }
  },
  {
    title: "AppendEntries: a leader sends entries, or a heartbeat",
    type: "AppendEntriesRequest",
    fields: {
      term: "The term that the sender leads.",
      source: "The leader. The figure calls it `leaderId`.",
      prevLogIndex: "The position after which `entries` belong.",
      prevLogTerm: "The term that the leader's log has at `prevLogIndex`.",
      entries: "A run of the leader's entries. A heartbeat needs none.",
      leaderCommit: "How far the leader knows the log to be committed."
    }
  },
  {
    title: "The reply to AppendEntries",
    type: "AppendEntriesResponse",
    fields: {
      term: "The follower's term. A leader that is behind learns it here.",
      success: "Whether the follower has accepted the request."
    },
    differs: "A reply is a message of its own, so it names what it answers: `matchIndex` after a success, and "
      + "`rejectedIndex` after a mismatch. `conflictTerm` and `conflictIndex` tell the leader where to try next."
  }
]
