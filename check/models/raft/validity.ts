/** Validity of spec/Properties.tla: a client has submitted each command in a log. */
import type { Message } from "../../../src/raft/Message.ts"
import { entryAt, lastIndex } from "../../../src/raft/Server.ts"
import type { Entry, Server } from "../../../src/raft/Server.ts"
import type { LocalStep } from "../../tools/explorer/Model.ts"
import { requested } from "./Actions.ts"
import { sameEntry } from "./Entry.ts"
import { entryOf, firstDifference } from "./Log.ts"

type Step = LocalStep<Server, Message>

const isEntry = (found: Entry | undefined, entry: Entry): boolean => found !== undefined && sameEntry(found, entry)

const appends = (before: Server, values: ReadonlyArray<string>, after: Server): boolean => {
  const last = lastIndex(before.log)
  return after.log.lastIncludedIndex === before.log.lastIncludedIndex && lastIndex(after.log) === last + values.length
    && firstDifference(before.log, after.log) > last
    && values.every((value, n) =>
      isEntry(entryOf(after.log, last + n + 1), { term: before.currentTerm, type: "command", value })
    )
}

const inventsNothing = ({ after, before, message }: Step): boolean => {
  for (let k = firstDifference(before.log, after.log); k <= lastIndex(after.log); k++) {
    const entry = entryAt(after.log, k)
    const carried = message?.type === "AppendEntriesRequest" ? message.entries[k - message.prevLogIndex - 1] : undefined
    if (entry.type === "command" && !isEntry(carried, entry) && !isEntry(entryOf(before.log, k), entry)) return false
  }
  return true
}

const isFromLog = (m: Message, { log }: Server): boolean =>
  m.type !== "AppendEntriesRequest"
  || m.entries.every((entry, n) => isEntry(entryOf(log, m.prevLogIndex + n + 1), entry))

export const isValid = (step: Step): boolean =>
  (step.label === "ClientRequestAction" ? appends(step.before, requested(step), step.after) : inventsNothing(step))
  && step.sends.every((m) => isFromLog(m, step.after))
