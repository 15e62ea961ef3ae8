/** A step of a Raft run in words: one sentence, and the fields that changed. */
import type { Message } from "../../../../src/raft/Message.ts"
import type { Log, Server } from "../../../../src/raft/Server.ts"
import type { RaftEvent, RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { previousLabel } from "../cluster/labels.ts"

export interface Change {
  readonly field: string
  readonly before?: string
  readonly after: string
}

/** The functions of the current rules that read a log. */
export type LogReader = Pick<typeof import("../../../../src/raft/Server.ts"), "lastIndex" | "termAt">

const messageNames: Readonly<Record<Message["type"], string>> = {
  PreVoteRequest: "PreVote",
  PreVoteResponse: "PreVote reply",
  RequestVoteRequest: "RequestVote",
  RequestVoteResponse: "RequestVote reply",
  AppendEntriesRequest: "AppendEntries",
  AppendEntriesResponse: "AppendEntries reply",
  InstallSnapshotRequest: "InstallSnapshot",
  InstallSnapshotResponse: "InstallSnapshot reply",
  TimeoutNowRequest: "TimeoutNow"
}

const listed = (parts: ReadonlyArray<string>): string =>
  parts.length <= 2 ? parts.join(" and ") : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)}`

const received = (m: Message): string => {
  if ("voteGranted" in m) {
    const vote = m.type === "PreVoteResponse" ? "pre-vote" : "vote"
    return m.voteGranted ? `${m.source}'s ${vote}` : `${m.source}'s refusal of its ${vote}`
  }
  if (m.type === "AppendEntriesResponse") return `${m.source}'s ${m.success ? "acknowledgement" : "rejection"}`
  if (m.type !== "AppendEntriesRequest") return `${messageNames[m.type]} from ${m.source}`
  return `${m.entries.length === 0 ? "a heartbeat" : "AppendEntries"} from ${m.source} (${previousLabel(m)})`
}

const cause = ({ client, flights, message, server, type }: RaftEvent, moment: RaftMoment): string => {
  const route = message && `${messageNames[message.type]} from ${message.source} to ${message.dest}`
  const sentences: Readonly<Record<RaftEvent["type"], string>> = {
    "begin": "Every server starts as a follower in term 0",
    "timeout": `${server} times out`,
    "deliver": `${server} receives ${message && received(message)}`,
    "heartbeat": `${server} sends heartbeats`,
    "propose": `${server} receives a write`,
    "client": `${server} receives a request from client ${client}`,
    "read": `${server} begins a read`,
    "apply": `${server} applies a committed entry`,
    "crash": `${server} crashes, and only its disk survives`,
    "restart": `${server} restarts from its disk`,
    "snapshot": `${server} takes a snapshot and compacts its log`,
    "contact-lost": `${server} loses contact with the leader`,
    "check-quorum": `${server} checks whether a majority has replied`,
    "change": `${server} begins a membership change`,
    "finish-change": `${server} finishes the membership change`,
    "transfer": `${server} begins a leadership transfer`,
    "sync": `${server} completes an fsync`,
    "sync-fails": `${server} stops because an fsync fails`,
    "damage": `${server}'s disk is corrupted`,
    "drop": `The network loses ${flights.length > 1 ? `${flights.length} messages` : `the ${route}`}`,
    "duplicate": `The network duplicates the ${route}`,
    "partition": `The network splits into ${listed(moment.partition.map((group) => `{${group.join(", ")}}`))}`,
    "heal": "The partition heals"
  }
  return sentences[type]
}

const effects = ({ step, type }: RaftEvent, { lastIndex, termAt }: LogReader): ReadonlyArray<string> => {
  if (step === undefined || type === "restart" || type === "snapshot") return []
  const { after, before, sends } = step
  const isNew = (role: Server["role"]) =>
    after.role === role && (before.role !== role || type === "timeout" || after.currentTerm > before.currentTerm)
  const last = lastIndex(after.log)
  let kept = Math.min(lastIndex(before.log), last)
  const floor = Math.max(before.log.lastIncludedIndex, after.log.lastIncludedIndex)
  while (kept > floor && termAt(before.log, kept) !== termAt(after.log, kept)) kept--
  const isInstalled = after.log.lastIncludedIndex > before.log.lastIncludedIndex
  const entries = (from: number, to: number) => from === to ? `entry ${to}` : `entries ${from}–${to}`
  const [reply] = sends
  return [
    isNew("preCandidate") && "asks for pre-votes",
    isNew("candidate") && `starts an election in term ${after.currentTerm}`,
    isNew("leader") && `becomes leader of term ${after.currentTerm}`,
    isNew("follower") && (before.role === "follower" ? `adopts term ${after.currentTerm}` : "steps down"),
    reply !== undefined && "voteGranted" in reply
    && `${reply.voteGranted ? "grants" : "refuses"} its ${reply.type === "PreVoteResponse" ? "pre-vote" : "vote"}`,
    reply?.type === "AppendEntriesResponse" && !reply.success && "rejects it",
    reply !== undefined && after.role === "leader" && after.nextIndex[reply.dest]! < before.nextIndex[reply.dest]!
    && `retries from entry ${after.nextIndex[reply.dest]}`,
    isInstalled && "installs the snapshot",
    !isInstalled && kept < lastIndex(before.log) && `discards ${entries(kept + 1, lastIndex(before.log))}`,
    !isInstalled && kept < last && !isNew("leader") && `appends ${entries(kept + 1, last)}`,
    !isInstalled && after.commitIndex > before.commitIndex
    && `commits ${entries(before.commitIndex + 1, after.commitIndex)}`
  ].filter((effect) => effect !== false)
}

/** The step that led to `moment`, without a final full stop. */
export const sentenceOf = (moment: RaftMoment, logs: LogReader): string => {
  const { event } = moment
  return listed([cause(event, moment), ...event.ignored === undefined ? effects(event, logs) : ["ignores it"]])
}

/** The messages of a step, such as "RequestVote to s2, s3". */
export const sentText = (sends: ReadonlyArray<Message>): string =>
  [...Map.groupBy(sends, ({ type }) => messageNames[type])]
    .map(([name, group]) => `${name} to ${[...new Set(group.map(({ dest }) => dest))].join(", ")}`)
    .join("; ")

/** The terms of a log's last entries. */
const logText = (log: Log, { lastIndex, termAt }: LogReader): string => {
  const first = Math.max(log.lastIncludedIndex + 1, lastIndex(log) - 5)
  const terms = Array.from({ length: lastIndex(log) - first + 1 }, (_, n) => termAt(log, first + n))
  return `[${[...first > 1 ? ["…"] : [], ...terms].join(" ")}]`
}

/** The fields of a server as text, those of Figure 2 first. */
const fieldsOf = (s: Server, logs: LogReader): ReadonlyMap<string, string> => {
  const { commitIndex, currentTerm, log, partial, role, settings: _, snapshot: __, votedFor, ...others } = s
  const fields = {
    role,
    currentTerm,
    votedFor,
    "log terms": logText(log, logs),
    "last index": logs.lastIndex(log),
    commitIndex,
    lastIncludedIndex: log.lastIncludedIndex,
    "chunks received": partial.data.length,
    ...others
  }
  return new Map(
    Object.entries(fields).flatMap(([field, value]): Array<[string, string]> => {
      if (Array.isArray(value)) return [[field, `{${value.join(",")}}`]]
      if (typeof value !== "object" || value === null) return [[field, String(value)]]
      return Object.entries(value).map(([id, row]) => [`${field}[${id}]`, String(row)])
    })
  )
}

/** Rows of one table that change alike become one change: `nextIndex[s2,s3]`. */
const merged = (changes: ReadonlyArray<Change>): ReadonlyArray<Change> =>
  [...Map.groupBy(changes, ({ after, before, field }) => `${field.split("[")[0]} ${before} ${after}`).values()]
    .map((alike) => ({ ...alike[0]!, field: alike.map(({ field }) => field).join().replaceAll(/\],\w+\[/g, ",") }))

export const changesOf = (before: Server, after: Server, logs: LogReader): ReadonlyArray<Change> => {
  const old = fieldsOf(before, logs)
  const changes = [...fieldsOf(after, logs)]
    .map(([field, value]) => ({ field, before: old.get(field) ?? "none", after: value }))
    .filter((change) => change.before !== change.after)
  // A log of equal terms that is shown by its end changes only in its last index.
  const isLogShown = changes.some(({ field }) => field === "log terms")
  return merged(changes.filter(({ field }) => field !== "last index" || !isLogShown))
}
