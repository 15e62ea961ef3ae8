/** A server's state in a trace: as a whole, or as what differs from the state before. */
import { sameEntry } from "../../models/raft/Entry.ts"
import type { Server, ServerId, Settings } from "../../../src/raft/Server.ts"
import { entriesFrom, entryAt, InitServer, lastIndex, NoConfiguration, replaceAfter } from "../../../src/raft/Server.ts"
import { entriesOf, logOf } from "../../models/raft/Log.ts"
import type { Change, Header, State } from "./Format.ts"

/** Fields that are compared as JSON; ids and settings never change, and the log has a form of its own. */
const fields = [
  "members",
  "currentTerm",
  "votedFor",
  "role",
  "votesGranted",
  "commitIndex",
  "lastApplied",
  "leaderContact",
  "partial",
  "nextIndex",
  "matchIndex",
  "pipelined",
  "snapshotOffset",
  "recentActive",
  "round",
  "answered",
  "handedOver"
] as const

/** Before its first step. */
export const firstState = ({ servers, settings }: Header, id: ServerId): Server =>
  InitServer(id, servers.includes(id) ? servers : NoConfiguration, settings)

/** The whole state. */
export const stateOf = ({ answered, handedOver, id: _, round, settings: __, ...state }: Server): State => {
  const { lastIncludedIndex, lastIncludedTerm } = state.log
  return {
    ...state,
    log: { lastIncludedIndex, lastIncludedTerm, entries: entriesOf(state.log) },
    ...(round === 0 ? {} : { round }),
    ...(Object.keys(answered).length === 0 ? {} : { answered }),
    ...(handedOver ? { handedOver } : {})
  }
}

/** The server whose whole state it is. */
export const serverOf = (id: ServerId, settings: Settings, { log, ...state }: State): Server => ({
  round: 0,
  answered: {},
  handedOver: false,
  ...state,
  id,
  settings,
  log: logOf(log.lastIncludedIndex, log.lastIncludedTerm, log.entries)
})

/** What differs between two states of one server that have the same snapshot. */
export const changeOf = (before: Server, after: Server): Change => {
  const change: Record<string, unknown> = {}
  for (const field of fields) {
    const [a, b] = [before[field], after[field]]
    if (a !== b && JSON.stringify(a) !== JSON.stringify(b)) change[field] = b
  }
  const [old, now] = [lastIndex(before.log), lastIndex(after.log)]
  let same = before.log === after.log ? now : before.log.lastIncludedIndex
  while (same < old && same < now && sameEntry(entryAt(before.log, same + 1), entryAt(after.log, same + 1))) same++
  if (same < old || same < now) change["log"] = { keep: same, append: entriesFrom(after.log, same + 1, now) }
  return change
}

/** The state after the change, or why there is none. */
export const applyChange = (before: Server, { log, ...rest }: Change): Server | string => {
  if (log === undefined) return { ...before, ...rest }
  const [first, last] = [before.log.lastIncludedIndex, lastIndex(before.log)]
  if (log.keep < first || log.keep > last) {
    return `keeps the log up to ${log.keep}, but ${before.id}'s log ends at ${last}`
      + (first > 0 ? ` and begins after ${first}` : "")
  }
  return { ...before, ...rest, log: replaceAfter(before.log, log.keep, log.append) }
}
