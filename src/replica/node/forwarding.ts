/** Puts requests to other servers over mail, and serves theirs. Each attempt is taken at most once (`Channels.ts`). */
import * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type * as Scope from "effect/Scope"
import type { Answer } from "../../client/Servers.ts"
import type { Request } from "../../kv/Sessions.ts"
import type { ServerId } from "../../raft/Server.ts"
import { startTask, taskRunner } from "../../wire/Tasks.ts"
import type { Mail } from "../../shell/Transport.ts"
import { makeReplyTimeouts } from "../../wire/ReplyTimeouts.ts"
import { now } from "../../wire/Timer.ts"
import { Channels } from "./Channels.ts"
import { letterIn, textOf } from "./letters.ts"
import type { ForwardingLetter } from "./letters.ts"

/** One attempt, which waits `patience` milliseconds for its answer. */
export type Ask = (request: Request<string>, patience: number) => Effect.Effect<Answer>

export interface Forwarding {
  readonly askAt: (server: ServerId) => Ask
  /** Ends the attempts in flight without their answers. */
  readonly abandon: (reason: string) => void
}

interface Call {
  readonly server: ServerId
  readonly request: Request<string>
  readonly patience: number
  readonly answer: Deferred.Deferred<Answer>
  /** The channel on which the request was sent; `undefined` while the call waits for one. */
  channel: string | undefined
}

/**
 * A server that has been silent for so many milliseconds gets a greeting before a request. If it does not answer, the
 * command has certainly had no effect.
 */
const silenceMs = 1000

/** `serve` answers the requests of other servers. */
export const forwarding = Effect.fnUntraced(function*(
  mail: Pick<Mail["Service"], "listen" | "post">,
  serve: Ask
): Effect.fn.Return<Forwarding, never, Scope.Scope> {
  const clock = yield* Clock.Clock
  const fork = yield* taskRunner("forwarded request")
  // The time tells runs apart even if the program seeds its random numbers.
  const life = `${clock.currentTimeMillisUnsafe()} ${yield* Random.next}`
  const incoming = new Channels(life)
  const outgoing = new Map<ServerId, { readonly channel: string; heardAt: number }>()
  const calls = new Map<number, Call>()
  let lastCall = 0
  let isOpen = true

  const finish = (number: number, answer: Answer): void => {
    const call = calls.get(number)
    if (call === undefined) return
    calls.delete(number)
    timeouts.forget(number)
    Deferred.doneUnsafe(call.answer, Effect.succeed(answer))
  }
  const giveUp = (number: number, reason: string): void => {
    const call = calls.get(number)
    if (call === undefined) return
    finish(number, { type: call.channel === undefined ? "unsent" : "unreachable", reason })
  }
  const timeouts = makeReplyTimeouts<number>(
    clock,
    (number, ms) => giveUp(number, `${calls.get(number)?.server} did not answer within ${ms} ms`)
  )
  const send = (number: number, call: Call): void => {
    const { patience, request, server } = call
    const known = outgoing.get(server)
    const channel = call.channel = known && now(clock) < known.heardAt + silenceMs ? known.channel : undefined
    const body = channel === undefined
      ? { type: "hello" as const }
      : { type: "request" as const, channel, patience, request }
    mail.post(server, textOf({ life, call: number, ...body }))
  }

  const hearQuestion = (source: ServerId, letter: ForwardingLetter): void => {
    const about = { life: letter.life, call: letter.call }
    const reply = (answer: ForwardingLetter) => mail.post(source, textOf(answer))
    if (letter.type === "hello")
      return reply({ ...about, type: "welcome", channel: incoming.open(source, letter.life) })
    if (letter.type !== "request") return
    const arrival = incoming.take(source, letter.channel, letter.call)
    if (arrival === "unknown") reply({ ...about, type: "unknown" })
    if (arrival !== "new") return
    fork(Effect.map(serve(letter.request, letter.patience), (answer) => reply({ ...about, type: "answer", answer })))
  }
  const hearReply = (source: ServerId, letter: ForwardingLetter): void => {
    const call = letter.life === life ? calls.get(letter.call) : undefined
    if (call?.server !== source) return
    if (letter.type === "answer") {
      const known = outgoing.get(source)
      if (known !== undefined) known.heardAt = now(clock)
      finish(letter.call, letter.answer)
    } else if (letter.type === "unknown") {
      outgoing.delete(source)
      // An earlier run of that server may have taken another copy of the request.
      giveUp(letter.call, `${source} has restarted`)
    } else if (letter.type === "welcome" && call.channel === undefined) {
      outgoing.set(source, { channel: letter.channel, heardAt: now(clock) })
      send(letter.call, call)
    }
  }

  mail.listen(({ source, text }) => {
    const letter = isOpen ? letterIn(text) : undefined
    if (letter === undefined) return
    if (letter.type === "hello" || letter.type === "request") hearQuestion(source, letter)
    else hearReply(source, letter)
  })
  yield* startTask(timeouts.run, "timeouts of forwarded requests")
  yield* Effect.addFinalizer(() => Effect.sync(() => isOpen = false))

  return {
    askAt: (server) => (request, patience) =>
      Effect.suspend(() => {
        const number = ++lastCall
        const call: Call = { server, request, patience, answer: Deferred.makeUnsafe(), channel: undefined }
        calls.set(number, call)
        timeouts.wait(number, patience)
        send(number, call)
        return Deferred.await(call.answer)
      }),
    abandon: (reason) => {
      // A caller that resumes at once may begin its next call during this loop.
      for (const number of Array.from(calls.keys())) giveUp(number, reason)
    }
  }
})
