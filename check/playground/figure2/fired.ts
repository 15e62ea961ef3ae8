/** Which rules of Figure 2 fire in a step. The answer comes from the arguments and results of the step's real calls. */
import type { AppendEntriesRequest, Message, RequestVoteRequest, Step } from "../../../src/raft/Message.ts"
import type { Index, Log, Server, ServerId } from "../../../src/raft/Server.ts"
import type { Moment } from "../../models/scenarios/runner/Stepper.ts"
import type { Call, Engine } from "../page/engine/link.ts"

/** What each rule that fired has done, as one sentence, by the rule's id. */
export type Fired = ReadonlyMap<string, string>

type Firing = readonly [id: string, effect: string]
type LogReader = Pick<Engine, "lastIndex" | "termAt">

const when = (fires: boolean, id: string, effect: string): ReadonlyArray<Firing> => fires ? [[id, effect]] : []

const entries = (first: Index, last: Index): string => first === last ? `entry ${first}` : `entries ${first} to ${last}`

const replies = ({ sends, server }: Step, m: Message): ReadonlyArray<Firing> =>
  when(server.role === "follower" && sends.length > 0, "F1", `${server.id} replies to ${m.source}.`)

const applies = (before: Server, after: Server): ReadonlyArray<Firing> =>
  when(
    after.lastApplied > before.lastApplied,
    "A1",
    `${after.id} applies ${entries(before.lastApplied + 1, after.lastApplied)}.`
  )

const onRequestVote = (s: Server, m: RequestVoteRequest, { sends, server }: Step): ReadonlyArray<Firing> => {
  const isGranted = sends.some((reply) => reply.type === "RequestVoteResponse" && reply.voteGranted)
  if (isGranted) return [["RV2", `${s.id} votes for ${m.source}.`]]
  if (m.term < s.currentTerm) return [["RV1", `${s.id} refuses: term ${m.term} is older than ${s.currentTerm}.`]]
  const isUsed = server.votedFor !== null && server.votedFor !== m.source
  const reason = isUsed ? `it has voted for ${server.votedFor}` : `the log of ${m.source} is behind`
  return [["RV2", `${s.id} refuses: ${reason}.`]]
}

/** The first index at which two logs of one server differ, or at which one of them has ended. */
const firstDifference = ({ lastIndex, termAt }: LogReader, old: Log, now: Log): Index => {
  const end = Math.min(lastIndex(old), lastIndex(now))
  let index = old.lastIncludedIndex + 1
  while (index <= end && termAt(old, index) === termAt(now, index)) index++
  return index
}

const onAppendEntries = (logs: LogReader, s: Server, m: AppendEntriesRequest, step: Step): ReadonlyArray<Firing> => {
  const { commitIndex, log } = step.server
  if (step.sends.some((reply) => reply.type === "AppendEntriesResponse" && !reply.success)) {
    return m.term < s.currentTerm
      ? [["AE1", `${s.id} rejects: term ${m.term} is older than ${s.currentTerm}.`]]
      : [["AE2", `${s.id} rejects: it has no entry ${m.prevLogIndex} of term ${m.prevLogTerm}.`]]
  }
  const [first, oldEnd, end] = [firstDifference(logs, s.log, log), logs.lastIndex(s.log), logs.lastIndex(log)]
  return [
    ...when(first <= oldEnd, "AE3", `${s.id} discards ${entries(first, oldEnd)}.`),
    ...when(first <= end, "AE4", `${s.id} stores ${entries(first, end)}.`),
    ...when(commitIndex > s.commitIndex, "AE5", `${s.id} raises commitIndex to ${commitIndex}.`)
  ]
}

/** A function that returns a server. */
const onChange = (name: string, s: Server, { commitIndex, currentTerm, role }: Server): ReadonlyArray<Firing> => {
  switch (name) {
    case "UpdateTerm":
      return when(currentTerm > s.currentTerm, "A2", `${s.id} moves from term ${s.currentTerm} to ${currentTerm}.`)
    case "Follow":
      return when(s.role === "candidate" && role === "follower", "C3", `${s.id} gives up its election.`)
    case "AdvanceCommitIndex":
      return when(commitIndex > s.commitIndex, "L4", `${s.id} commits ${entries(s.commitIndex + 1, commitIndex)}.`)
    default:
      return []
  }
}

/** A function that returns a step. */
const onStep = (logs: LogReader, { args, name }: Call, s: Server, step: Step): ReadonlyArray<Firing> => {
  const { sends, server: after } = step
  switch (name) {
    case "Apply":
      return applies(s, after)
    case "Restart":
      return [["State", `${s.id} returns with term ${after.currentTerm} and a vote for ${after.votedFor ?? "nobody"}.`]]
    case "Timeout":
      return [[s.role === "candidate" ? "C4" : "F2", `The timer of ${s.id} runs out.`]]
    case "Campaign":
      return [["C1", `${s.id} starts the election for term ${after.currentTerm}.`]]
    case "BecomeLeader":
      return [
        ["C2", `${s.id} wins term ${s.currentTerm} with the votes of ${s.votesGranted.join(", ")}.`],
        ...when(sends.length > 0, "L1", `${s.id} announces that it leads.`)
      ]
    case "HeartbeatTimeout":
      return when(sends.length > 0, "L1", `${s.id} sends a heartbeat.`)
    case "ClientRequest":
      return [["L2", `${s.id} appends at index ${logs.lastIndex(s.log) + 1}.`]]
    case "Matched":
      return [["L3a", `${s.id} sets matchIndex of ${args[1]} to ${after.matchIndex[args[1] as ServerId]}.`]]
    case "HandleRequestVoteRequest":
      return [...onRequestVote(s, args[1] as RequestVoteRequest, step), ...replies(step, args[1] as Message)]
    case "HandleAppendEntriesRequest":
      return [...onAppendEntries(logs, s, args[1] as AppendEntriesRequest, step), ...replies(step, args[1] as Message)]
    default:
      return []
  }
}

const sendsEntries = ({ sends, server }: Step): ReadonlyArray<Firing> => {
  const receivers = sends.filter((m) => m.type === "AppendEntriesRequest" && m.entries.length > 0).map((m) => m.dest)
  return when(receivers.length > 0, "L3", `${server.id} sends entries to ${[...new Set(receivers)].join(", ")}.`)
}

const firingsOf = (logs: LogReader, call: Call): ReadonlyArray<Firing> => {
  const { args, file, name, result } = call
  if (!file.startsWith("src/raft/") || result === undefined) return []
  if (name === "Settle") return applies(args[1] as Server, result as Server)
  const s = args[0] as Server
  if (name === "BackUp") return [["L3b", `${s.id} lowers nextIndex of ${(args[1] as Message).source} to ${result}.`]]
  if (typeof result !== "object" || result === null) return []
  if (!("resetElectionTimer" in result)) return onChange(name, s, result as Server)
  return [...onStep(logs, call, s, result as Step), ...sendsEntries(result as Step)]
}

/** A scenario applies entries in the step that commits them, outside the recorded calls. A snapshot applies none. */
const appliedWith = (moment: Moment): ReadonlyArray<Firing> =>
  (moment.kind === "raft" ? moment.event.steps : []).flatMap(({ after, before }) =>
    applies({ ...before, lastApplied: Math.max(before.lastApplied, after.log.lastIncludedIndex) }, after)
  )

/** A handler's call begins before those of its parts, but a server first updates its term and role, and sends last. */
const rankOf = ([id]: Firing): number => ["A2", "C3"].includes(id) ? -1 : ["F1", "L3"].includes(id) ? 1 : 0

/** The rules in the order in which they act. `calls` are those of the step that led to `moment`. */
export const firedIn = (logs: LogReader, moment: Moment, calls: ReadonlyArray<Call>): Fired => {
  const firings = [...calls.flatMap((call) => firingsOf(logs, call)), ...appliedWith(moment)]
  return new Map(firings.toSorted((a, b) => rankOf(a) - rankOf(b)))
}
