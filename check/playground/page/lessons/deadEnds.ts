/** The facts about a run after which no control of either view leads to the goal of a challenge. */
import type { Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/runner/Stepper.ts"
import { storesX } from "../../search/goals.ts"
import { hasS1Crashed, isXCommitted } from "./runConditions.ts"
import type { RunCondition } from "./runConditions.ts"

type DeadEnd = readonly [holds: RunCondition, reason: string]

const lackingX = (m: RaftMoment): ReadonlyArray<Server> => [...m.servers.values()].filter((s) => !storesX(s))

/** Whether a candidate without x has been granted a vote. Such a vote counts, however the logs have changed since. */
const hasEarlierVote = (m: RaftMoment): boolean =>
  lackingX(m).some(({ currentTerm, id, role }) =>
    role === "candidate"
    && m.sent.some((vote) => "voteGranted" in vote && vote.voteGranted && vote.dest === id && vote.term === currentTerm)
  )

/**
 * Raft's condition for a commit (5.4.2), whether or not a leader knows of it: in one term, a majority has stored x and
 * an entry of that term. The argument needs correct voters, and a majority of the first configuration.
 */
const isXSafe: RunCondition = (m, { lastIndex, pathTo, termAt }) => {
  const events = pathTo(m).map(({ event }) => event)
  const holders = events.flatMap(({ step }) => step?.after ?? [])
    .filter((s) => storesX(s) && termAt(s.log, lastIndex(s.log)) === s.currentTerm)
  return events.every(({ type }) => type !== "change")
    && Map.groupBy(holders, (s) => s.currentTerm).values()
      .some((ofTerm) => 2 * new Set(ofTerm.map(({ id }) => id)).size > m.ids.length)
}

/** For voters that compare only lengths: each log without x is shorter than the others, which cannot shrink to it. */
const areOthersLonger: RunCondition = (m, { lastIndex }) =>
  lackingX(m).every(({ id, log }) =>
    lastIndex(log) <= m.ghost.committed.length
    && m.servers.values().every((other) => other.id === id || lastIndex(other.log) > lastIndex(log))
  )

/** No button shortens a value. A get that still waits may have read an earlier one. */
const isPastXX: RunCondition = (m, { historyOf, mapOf, tableEntries }) =>
  m.servers.values().some((s) =>
    tableEntries(mapOf(s).data).some(([key, value]) => key === "k" && !"xx".startsWith(value))
  ) && historyOf(m).every((o) => o.op !== "get" || (o.return !== null && o.output !== "xx"))

const safeX = "a majority has stored x and an entry of the leader’s term, so every later leader has x"
const xIsKept: ReadonlyArray<DeadEnd> = [
  [isXCommitted, "x is committed, and Raft never loses a committed entry"],
  [isXSafe, safeX]
]
const xIsReplaced: DeadEnd = [(m) => m.ghost.committed.length >= 2 && !isXCommitted(m), "another entry has replaced x"]

/** For a condition of a goal, the facts after which it cannot hold any more. */
export const deadEnds: Readonly<Record<string, ReadonlyArray<DeadEnd>>> = {
  nobodyHasLed: [[({ ghost }) => ghost.leaders.length > 0, "a server has been leader"]],
  s1HasNotCrashed: [[hasS1Crashed, "s1 has crashed"]],
  committedWithTwoDown: [xIsReplaced],
  stepCommitsX: [[isXCommitted, "x is already committed"]],
  writeIsLost: xIsKept,
  majorityIsOverwritten: xIsKept,
  stepElectsLeaderWithoutX: [
    xIsReplaced,
    [(m, engine) => m.mutant === "C01" && isXSafe(m, engine) && !hasEarlierVote(m), safeX],
    [
      (m, engine) => m.mutant === "E04" && areOthersLonger(m, engine) && !hasEarlierVote(m),
      "no server that lacks x has a log long enough to win"
    ]
  ],
  clientHasReadXX: [[isPastXX, "k can never be xx after the latest write"]]
}
