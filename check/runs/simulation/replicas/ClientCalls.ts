/** A simulated client's request and reply over the network. The call is lost if either end goes down meanwhile. */
import * as Effect from "effect/Effect"
import { patiently } from "../../../../src/client/Servers.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Host } from "./Host.ts"
import type { Life } from "./Machines.ts"
import type { Address, Network } from "./Network.ts"
import type { Simulator } from "./Simulator.ts"

/** What a client asks of a server. */
export interface Question<Program, Found, R> {
  readonly put: (program: Program) => Effect.Effect<Found>
  /** What the server says when it has found that, if it lives to do so. */
  readonly say: (found: Found) => Answer<R>
  readonly hears?: (reply: R) => void
}

/** Whom it is put to. */
export interface Asked<Program> {
  readonly id: ServerId
  readonly host: Host
  /** Its present life. */
  readonly life: () => Life<Program> | undefined
}

/** Sends the request and waits for the reply. */
export const call = <Program, Found, R>(
  { network, simulator }: { readonly network: Network; readonly simulator: Simulator },
  client: Address,
  server: Asked<Program>,
  { hears = () => {}, put, say }: Question<Program, Found, R>,
  patience: number
): Effect.Effect<Answer<R>> => {
  /** The question arrives; what comes of it goes back. */
  const serve = (hear: (answer: Answer<R>) => void): void => {
    const { host, id } = server
    const life = server.life()
    if (life?.program === undefined) {
      const refused = () => hear({ type: "unreachable", reason: "connection refused" })
      network.connection(id, client, refused, refused)
      return
    }
    const { program } = life
    const hangUp = () => hear({ type: "unreachable", reason: "connection lost" })
    life.asking.add(hangUp)
    host.arrives(() => {
      life.unanswered++
      simulator.fork(
        Effect.map(put(program), (found) => {
          life.unanswered--
          life.asking.delete(hangUp)
          if (life.over) return
          const text = JSON.stringify(say(found))
          network.connection(id, client, () => hear(JSON.parse(text) as Answer<R>), hangUp)
        }),
        host.context
      )
    })
  }
  return patiently(
    Effect.callback<Answer<R>>((resume) => {
      let waits = true
      const hear = (answer: Answer<R>) => {
        if (!waits) return
        waits = false
        if (answer.type === "replied") hears(answer.reply)
        resume(Effect.succeed(answer))
      }
      const broken = () => hear({ type: "unreachable", reason: "connection lost" })
      network.connection(client, server.id, () => serve(hear), broken)
      return Effect.sync(() => {
        waits = false
      })
    }),
    patience
  )
}
