/** The words and colours for messages and log entries. */
import type { Response } from "../../../../src/kv/Map.ts"
import type { AppendEntriesRequest, Message } from "../../../../src/raft/Message.ts"
import type { Configuration, Entry, Server, Term } from "../../../../src/raft/Server.ts"
import type { Engine } from "./Engine.ts"

/** Sets `--term` for an element and its children. */
export const termStyle = (term: Term): string => `--term: var(--term-${term % 8});`

export interface MessageLabel {
  /** The RPC's name in the paper. */
  readonly name: string
  /** What the moving token shows. */
  readonly token: string
  readonly isReply: boolean
  readonly detail: string
}

const request = (name: string, token: string, detail: string): MessageLabel => ({ name, token, isReply: false, detail })

const reply = (name: string, isYes: boolean, detail: string): MessageLabel => ({
  name: `${name} reply`,
  token: isYes ? "✓" : "✕",
  isReply: true,
  detail
})

/** The entry that the receiver must hold before it accepts the request. */
export const previousLabel = (m: AppendEntriesRequest): string =>
  `prevLogIndex ${m.prevLogIndex}, prevLogTerm ${m.prevLogTerm}`

export const messageLabel = (m: Message): MessageLabel => {
  switch (m.type) {
    case "PreVoteRequest":
    case "RequestVoteRequest": {
      const log = m.lastLogIndex === 0 ? "empty log" : `last entry ${m.lastLogIndex} of term ${m.lastLogTerm}`
      return m.type === "PreVoteRequest" ? request("PreVote", "PV", log) : request("RequestVote", "RV", log)
    }
    case "PreVoteResponse":
    case "RequestVoteResponse": {
      const name = m.type === "PreVoteResponse" ? "PreVote" : "RequestVote"
      return reply(name, m.voteGranted, m.voteGranted ? "vote granted" : "vote refused")
    }
    case "AppendEntriesRequest": {
      const [first, last] = [m.prevLogIndex + 1, m.prevLogIndex + m.entries.length]
      const entries = last < first ? "heartbeat" : last === first ? `entry ${first}` : `entries ${first}–${last}`
      const detail = `${previousLabel(m)}, ${entries}, leaderCommit ${m.leaderCommit}`
      return request("AppendEntries", last < first ? "♥" : "AE", detail)
    }
    case "AppendEntriesResponse": {
      const refusal = m.rejectedIndex === 0 ? "rejected: old term" : `log mismatch at ${m.rejectedIndex}`
      return reply("AppendEntries", m.success, m.success ? `matchIndex ${m.matchIndex}` : refusal)
    }
    case "InstallSnapshotRequest": {
      const chunk = m.done ? "last chunk" : `offset ${m.offset}`
      return request("InstallSnapshot", "IS", `up to ${m.lastIncludedIndex}, ${chunk}`)
    }
    case "InstallSnapshotResponse":
      return m.lastIncludedIndex === 0
        ? reply("InstallSnapshot", false, "rejected: old term")
        : reply("InstallSnapshot", true, m.done ? `installed up to ${m.lastIncludedIndex}` : `next offset ${m.offset}`)
    case "TimeoutNowRequest":
      return request("TimeoutNow", "TN", "start an election now")
  }
}

export const messageTitle = (m: Message): string => `${messageLabel(m).name} from ${m.source} to ${m.dest}`

export const configurationLabel = ({ learners, voters }: Configuration): string =>
  voters.map((ids) => `{${ids.join(" ")}}`).join(" and ")
  + (learners.length === 0 ? "" : `, learners ${learners.join(" ")}`)

/** The keys and values that a server has applied. */
export const storeLabel = (engine: Engine, s: Server): string =>
  engine.tableEntries(engine.mapOf(s).data).map(([key, value]) => `${key}=${value}`).join(" ") || "empty"

export const responseLabel = (response: Response): string => response === null ? "OK" : String(response)

/** The replies that a session has saved, by sequence number: `#1 → OK`. */
export const savedRepliesLabel = (replies: ReadonlyArray<readonly [number, Response]>): string =>
  replies.map(([seq, response]) => `#${seq} → ${responseLabel(response)}`).join(", ")

/** `short` fits a cell of the log; `long` is its tooltip. */
export const entryLabel = (engine: Engine, entry: Entry): { readonly short: string; readonly long: string } => {
  if (entry.type === "noop") return { short: "no-op", long: "the no-op with which a leader opens its term" }
  if (entry.type === "configuration") {
    const configuration = engine.configurationIn(entry)
    const isJoint = configuration.voters.length > 1
    const long = `${isJoint ? "joint configuration" : "configuration"} ${configurationLabel(configuration)}`
    return { short: isJoint ? "joint" : "config", long }
  }
  const asked = engine.requestIn(entry)?.request
  if (asked === undefined) return { short: entry.value, long: `command ${entry.value}` }
  if (asked.type === "open") return { short: "open", long: "opens a client session" }
  const { operation: o, seq, session } = asked
  const short = o.op === "put" ? `${o.key}=${o.value}` : o.op === "append" ? `${o.key}+${o.value}` : o.op
  const words = [o.op, ..."key" in o ? [o.key] : [], ..."value" in o ? [o.value] : []]
  return { short, long: `${words.join(" ")} (request ${seq} of session ${session})` }
}
