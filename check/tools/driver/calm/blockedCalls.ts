/** The driver can fail a call only before its delivery. A real transport may also give up on a handler that blocks. */
import type { ServerId } from "../adapter/protocol.ts"
import type { Message, Run } from "../run/Run.ts"

/** Whether one of the servers still waits for the reply to a call that another one received before the step `before`. */
export const hasBlockedCall = (
  { traits, transcript }: Run,
  servers: ReadonlyArray<ServerId>,
  before: number
): boolean => {
  if (traits.transport !== "calls") return false
  const blocked = new Map<number, Message>()
  let namesReplies = false
  for (const [at, { message, outcome, step }] of transcript.entries()) {
    if (step.op === "deliver" && message!.replyTo === undefined && at < before) blocked.set(step.id, message!)
    if (step.op === "start") {
      for (const { from, id, to } of blocked.values())
        if (from === step.server || to === step.server) blocked.delete(id)
    }
    for (const { replyTo } of outcome.sent) {
      if (replyTo === undefined) continue
      namesReplies = true
      blocked.delete(replyTo)
    }
  }
  return namesReplies && blocked.values().some(({ from, to }) => servers.includes(from) && servers.includes(to))
}
