/** The server's side of LOCKSTEP.WAKEUPS: a push tells a client that its queued request has its turn. */
import type { Answer } from "../../client/Servers.ts"
import { bulk, encode, error, integer, push } from "../../wire/Resp.ts"
import type { RespValue } from "../../wire/Resp.ts"
import { ok } from "./Command.ts"
import type { Client, Command } from "./Command.ts"

/** The id of the latest wake-up, for each connection that has subscribed. */
const latestIds = new WeakMap<Client, number>()

export const wakeUpsCommand: Command = {
  arity: 1,
  role: "read-only",
  summary: "LOCKSTEP.WAKEUPS: a push tells this connection when to retry a request that waits for its keys.",
  example: [],
  run: (_, client) => {
    if (latestIds.has(client)) return ok
    latestIds.set(client, 0)
    client.pushes.add({ onDrain: () => {}, onEnd: () => latestIds.delete(client) })
    return ok
  }
}

/** The reply that announces a wake-up; `undefined` if the answer has none, or the client has not subscribed. */
export const announceWakeUp = (answer: Answer<unknown>, client: Client): RespValue | undefined => {
  if (answer.type !== "busy" || answer.wakeUp === undefined || !latestIds.has(client)) return undefined
  const id = latestIds.get(client)! + 1
  latestIds.set(client, id)
  answer.wakeUp.listen(() => latestIds.has(client) && client.pushes.send(encode(push([bulk("wake"), integer(id)]), 3)))
  return error(`BUSY LOCKED ${answer.wakeUp.timeoutMs} WAKE ${id}`)
}
