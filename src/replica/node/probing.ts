/** Finds out whether a server runs now, with a disk that this server accepts. No mail passes any other connection. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import type { Mail } from "../../shell/Transport.ts"
import { textOf } from "./letters.ts"

/** A server counts as silent after so many questions, with this pause after each. */
const [questions, pauseMs] = [40, 50]

/** A request on a channel that does not exist. A server of any release replies to it, and does nothing else. */
const question = textOf({
  type: "request",
  life: "probe",
  call: 0,
  channel: "",
  patience: 0,
  request: { type: "open", timeout: 0 }
})

export type Probe = (server: ServerId) => Effect.Effect<boolean>

export const probing = (mail: Pick<Mail["Service"], "listen" | "post">): Probe => {
  const heard = new Map<ServerId, number>()
  mail.listen(({ source }) => void heard.set(source, (heard.get(source) ?? 0) + 1))
  return Effect.fnUntraced(function*(server) {
    const before = heard.get(server)
    for (let asked = 0; asked < questions && heard.get(server) === before; asked++) {
      mail.post(server, question)
      yield* Effect.sleep(pauseMs)
    }
    return heard.get(server) !== before
  })
}
