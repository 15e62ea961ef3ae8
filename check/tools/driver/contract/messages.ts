/** Tells the starter's messages from those that a student has added or changed. */
import type { Message } from "./Turn.ts"

const fields: ReadonlyMap<string, ReadonlyArray<string>> = new Map([
  ["RequestVote", ["last"]],
  ["Vote", ["granted"]],
  ["AppendEntries", ["prev", "entries", "commit"]],
  ["InstallSnapshot", ["snapshot", "sum"]],
  ["Appended", ["match"]],
  ["Rejected", ["next"]]
])

const lists = new Set(["last", "prev", "entries", "snapshot"])

/** A message whose type begins with "Pre", or a message about votes with a further field that is set. */
export const isPreVote = (message: Message): boolean => {
  if (!fields.has(message.type)) return /^pre|pre.?vote/i.test(message.type)
  return (message.type === "RequestVote" || message.type === "Vote")
    && Object.keys(message).some((name) => name !== "granted" && Reflect.get(message, name) === true)
}

export const isKnown = (message: Message): boolean =>
  fields.get(message.type)?.every((name) =>
    lists.has(name) ? Array.isArray(Reflect.get(message, name)) : name in message
  )
    ?? false
