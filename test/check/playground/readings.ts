/** The sentences of the rules that extensions change, read literally: what each one predicts for a call. */
import type { AppendEntriesRequest, RequestVoteRequest, RequestVoteResponse, Step } from "../../../src/raft/Message.ts"
import { InForce, lastIndex, lastTerm, termAt } from "../../../src/raft/Server.ts"
import type { Server, ServerId } from "../../../src/raft/Server.ts"

type Ids = ReadonlyArray<ServerId>
type Holds = (s: Server, argument: never, result: never, all: Ids) => boolean
type Majority = (s: Server, some: Ids, all: Ids) => boolean

const ofAll: Majority = (_, some, all) => 2 * all.filter((j) => some.includes(j)).length > all.length
const ofEachGroup: Majority = (s, some) => InForce(s).voters.every((group) => ofAll(s, some, group))

const commits = (isMajority: Majority): Holds => (s, _, after: Server, all) => {
  for (let n = lastIndex(s.log); n > s.commitIndex && termAt(s.log, n) === s.currentTerm; n--) {
    if (isMajority(s, all.filter((j) => s.matchIndex[j]! >= n), all)) return after.commitIndex === n
  }
  return after.commitIndex === s.commitIndex
}

const wins = (isMajority: Majority): Holds => (s, m: RequestVoteResponse, step: Step | undefined, all) =>
  s.role !== "candidate" || m.term !== s.currentTerm || !m.voteGranted
  || (step?.server.role === "leader") === isMajority(s, [...s.votesGranted, m.source], all)

const votes = (s: Server, m: RequestVoteRequest, step: Step | undefined): boolean => {
  const isFree = m.term > s.currentTerm || (m.term === s.currentTerm && (s.votedFor ?? m.source) === m.source)
  const isBehind = (m.lastLogTerm - lastTerm(s.log) || m.lastLogIndex - lastIndex(s.log)) < 0
  return step?.sends.some((reply) => "voteGranted" in reply && reply.voteGranted) === (isFree && !isBehind)
}

const accepts = (isCoveredOk: boolean): Holds => ({ currentTerm, log }, m: AppendEntriesRequest, { sends }: Step) => {
  const matches = m.prevLogIndex < log.lastIncludedIndex
    ? isCoveredOk
    : m.prevLogIndex <= lastIndex(log) && termAt(log, m.prevLogIndex) === m.prevLogTerm
  return sends.some((reply) => "success" in reply && reply.success) === (m.term >= currentTerm && matches)
}

export const readings: ReadonlyArray<readonly [rule: string, words: RegExp, holds: Holds]> = [
  ["AdvanceCommitIndex", /more than half of all servers/, commits(ofAll)],
  ["AdvanceCommitIndex", /a majority of each group/, commits(ofEachGroup)],
  ["HandleRequestVoteResponse", /more than half of all servers/, wins(ofAll)],
  ["HandleRequestVoteResponse", /a majority of each group/, wins(ofEachGroup)],
  ["HandleRequestVoteRequest", /^A server grants its vote unless/, votes],
  [
    "HandleRequestVoteRequest",
    /in contact with a leader ignores/,
    (s, m, step) => s.leaderContact || s.role === "leader" ? step === undefined : votes(s, m, step)
  ],
  ["HandleAppendEntriesRequest", /rejects the request unless[^.]*\.$/, accepts(false)],
  ["HandleAppendEntriesRequest", /snapshot covers always passes/, accepts(true)],
  ["Timeout", /becomes a candidate|in the next term/, (s, _, { server }: Step) => server.currentTerm > s.currentTerm],
  ["Timeout", /keeps its term/, (s, _, { server }: Step) => server.currentTerm === s.currentTerm],
  ["Restart", /resets everything else/, (_s, _, { server }: Step) => server.commitIndex === 0],
  ["Restart", /snapshot's last index/, (s, _, { server }: Step) => server.commitIndex === s.log.lastIncludedIndex],
  ["Probe", /`nextIndex` on\.$/, (s, j: ServerId) => s.nextIndex[j]! > s.log.lastIncludedIndex]
]
