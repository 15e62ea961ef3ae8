/**
 * The client's side of LOCKSTEP.WAKEUPS. A connection subscribes when one of its requests first joins a leader's queue.
 */
import type { RespValue } from "../wire/Resp.ts"
import type { RespConnection } from "./RespConnection.ts"
import type { Answer } from "./Servers.ts"

/** The listeners of the wake-ups that the server has announced and not yet sent, by id. */
type Pending = Map<number, () => void>

const pendingOn = new WeakMap<RespConnection, Pending>()

const subscribe = (connection: RespConnection): Pending => {
  const pending: Pending = new Map()
  pendingOn.set(connection, pending)
  connection.onPush(([, id]) => {
    if (id?.type !== "integer") return
    pending.get(id.value)?.()
    pending.delete(id.value)
  })
  connection.send(["LOCKSTEP.WAKEUPS"], () => {})
  return pending
}

/** The answer that was parsed from `reply`, with the wake-up that the reply announces. */
export const withWakeUp = <R>(connection: RespConnection, reply: RespValue, answer: Answer<R>): Answer<R> => {
  if (answer.type !== "busy" || answer.retryAfterMs === undefined || reply.type !== "error") return answer
  const pending = pendingOn.get(connection) ?? subscribe(connection)
  const id = Number(/ WAKE (\d+)$/.exec(reply.text)?.[1])
  if (Number.isNaN(id)) return answer
  pending.set(id, () => {})
  const listen = (listener: () => void): void => pending.has(id) ? void pending.set(id, listener) : listener()
  return { ...answer, wakeUp: { timeoutMs: answer.retryAfterMs, listen } }
}
