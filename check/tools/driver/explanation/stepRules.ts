/** The rules that the check of a starter's steps cites, with the labels of docs/learn/figure-2.md. */
import { lessons } from "../../conformance/lessons.ts"
import { citedTexts, ruleTexts } from "../../conformance/ruleTexts.ts"

export const stepTexts = {
  ...ruleTexts,
  ...citedTexts,
  State: "Figure 2, State: a server saves its term, its vote and its log, and a restart resets everything else",
  Timeouts: "Section 5.2: a server draws a new random timeout for each election, so that a split vote does not repeat",
  commitIndex: "Figure 2, State: commitIndex never decreases",
  "Fig2.A1": "Figure 2, All servers: a server applies the committed entries one by one, in log order",
  "Fig2.A2": "Figure 2, All servers: a server that sees a later term adopts it, and becomes a follower with an unused "
    + "vote. Every message has the term of its sender",
  "Fig2.F1": "Figure 2, Followers: a follower replies to each request, and sends nothing of its own accord",
  "Fig2.F2": "Figure 2, Followers: a follower campaigns when its timer runs out. The timer starts again when the "
    + "follower hears from the leader of its term, or grants a vote",
  "Fig2.C1": "Figure 2, Candidates: a candidate opens the next term with one vote, its own. It restarts its timer, and "
    + "sends RequestVote with its last entry to the other servers",
  "Fig2.C3": "Figure 2, Candidates: a candidate that hears from a leader of its own term becomes a follower",
  "Fig2.C4": "Figure 2, Candidates: a candidate whose timer runs out starts another election",
  "Fig2.L1":
    "Figure 2, Leaders: a leader sends AppendEntries to every follower as soon as it wins, and then at regular "
    + "intervals. It may begin its term with a no-op",
  "Fig2.L2": "Figure 2, Leaders: only a leader appends a command, and it replies after it has applied that entry",
  "Fig2.L3": "Figure 2, Leaders: a leader sends each follower its entries from that follower's nextIndex on, with the "
    + "position before them and its commitIndex",
  "Fig2.L3a":
    "Figure 2, Leaders: when a follower accepts, its matchIndex moves to the end of the accepted request, and "
    + "its nextIndex past it. A new leader begins with a matchIndex of 0",
  "Fig2.L3b": "Figure 2, Leaders: when a follower rejects, the leader lowers its nextIndex and sends again from there",
  "Fig13.IS8":
    "Figure 13, InstallSnapshot 8: the state machine continues from the snapshot's state and index, unless it has "
    + "already applied more",
  "Fig2.RV1": "Figure 2, RequestVote 1: a server refuses its vote to a candidate of an earlier term",
  "Fig2.RV2":
    "Figure 2, RequestVote 2: a server grants and records its vote, unless it has voted for another server in "
    + "this term, or the candidate's log is behind its own"
} as const

export type Label = keyof typeof stepTexts

export const stepLessons: Readonly<Record<Label, string>> = {
  ...lessons,
  State: "crash-and-restart",
  Timeouts: "split-vote",
  "Fig2.F1": "replication",
  "Fig2.F2": "timer-reset",
  "Fig2.C1": "election",
  "Fig2.C3": "election",
  "Fig2.C4": "split-vote",
  "Fig2.L1": "election",
  "Fig2.L2": "replication",
  "Fig2.L3": "replication",
  "Fig2.L3a": "replication",
  "Fig2.L3b": "log-repair",
  "Fig2.RV1": "election"
}

export const isLabel = (name: string): name is Label => Object.hasOwn(stepTexts, name)
