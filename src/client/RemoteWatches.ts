/** The watches that a client has on one connection. The connection is closed when its server falls silent. */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Bytes, RespValue } from "../wire/Resp.ts"
import { ConnectionLost } from "./RespConnection.ts"
import type { RespConnection } from "./RespConnection.ts"
import { silent } from "./Servers.ts"
import type { Answer, RemoteWatch } from "./Servers.ts"
import { Turns } from "./Turns.ts"
import { keepaliveMs } from "./WatchEvents.ts"
import type { ViewPart } from "./WatchEvents.ts"
import { decodePush } from "./watchPushes.ts"

/** The keepalive intervals without a byte after which a server counts as unreachable. */
const maxSilentIntervals = 3

/**
 * The watches of one connection that may wait for their first part. A prefix can take 10,000 watches. Sent at once,
 * they would time out in the server's queue, and their retries would exceed the connection's limit on commands.
 */
export const maxOpening = 256

const options = { watch: [], once: ["ONCE"], changes: ["NOLIST"] } as const

const unreachable = (reason: string): Answer<never> => ({ type: "unreachable", reason })

interface OpenWatch {
  readonly mode: RemoteWatch["mode"]
  readonly onPart: (part: ViewPart) => void
  readonly end: (result: Effect.Effect<Answer<void>>) => void
  /** Opens with the first part. */
  readonly hasPart: Latch.Latch
}

export class RemoteWatches {
  readonly #connection: RespConnection
  readonly #answerOf: (error: Bytes) => Answer<never>
  readonly #open = new Map<number, OpenWatch>()
  readonly #opening = new Turns(maxOpening)
  #lastId = 0
  #unanswered = 0

  /** `answerOf` interprets an error reply. */
  constructor(connection: RespConnection, answerOf: (error: Bytes) => Answer<never>) {
    this.#connection = connection
    this.#answerOf = answerOf
    connection.onPush((items) => this.#receive(items))
    // RESP3 tells pushes from replies. This command also keeps a watcher out of the slots for forwarding servers.
    this.#send(["HELLO", "3"], (error) => {
      this.#endAll(answerOf(error))
      connection.close(error)
    })
  }

  /** Runs until the connection is lost, and then ends all watches. Calls `onInterval` while a watch is open. */
  supervise(onInterval: () => void): Effect.Effect<void> {
    const connection = this.#connection
    let [received, silentIntervals] = [0, 0]
    // Intervals are counted, so a pause of this process is not mistaken for silence.
    const check = (): void => {
      const expectsBytes = this.#unanswered > 0 || this.#open.values().some(({ hasPart }) => hasPart.isOpen())
      silentIntervals = expectsBytes && connection.received() === received ? silentIntervals + 1 : 0
      received = connection.received()
      if (silentIntervals >= maxSilentIntervals) connection.close(`silent for ${silentIntervals * keepaliveMs} ms`)
      else if (this.#open.size > 0) onInterval()
    }
    return Effect.raceFirst(connection.lost, Effect.forever(Effect.delay(Effect.sync(check), keepaliveMs))).pipe(
      Effect.map(({ reason }) => this.#endAll(unreachable(reason))),
      Effect.onInterrupt(() => Effect.sync(() => this.#endAll(unreachable("closed"))))
    )
  }

  /** As `Servers.watch`, with the prefix, keys and values as bytes. */
  watch(
    { mode, prefix, shard }: RemoteWatch,
    patience: number,
    onPart: OpenWatch["onPart"]
  ): Effect.Effect<Answer<void>> {
    return Effect.suspend(() => {
      const id = ++this.#lastId
      const hasPart = Latch.makeUnsafe(false)
      let isSent = false
      const ended = Effect.callback<Answer<void>>((end) => void this.#open.set(id, { mode, onPart, end, hasPart }))
      const send = Effect.sync(() => {
        isSent = true
        const words = ["LOCKSTEP.WATCH", `${id}`, prefix, ...shard === undefined ? [] : [`${shard}`], ...options[mode]]
        this.#send(words, (error) => this.#end(id, this.#answerOf(error)))
      })
      // A message that is still arriving may be the first part, or may hold it up.
      const overdue: Effect.Effect<void> = Effect.suspend(() =>
        this.#connection.isReceiving() ? Effect.delay(overdue, keepaliveMs) : Effect.void
      )
      const opening = Effect.andThen(send, Effect.raceFirst(hasPart.await, Effect.delay(overdue, patience)))
      const timedOut = Effect.flatMap(
        this.#opening.run(opening),
        () => hasPart.isOpen() ? Effect.never : Effect.succeed(silent(patience))
      )
      const unwatch = Effect.sync(() => {
        if (this.#open.delete(id) && isSent) this.#send(["LOCKSTEP.UNWATCH", `${id}`], () => {})
      })
      return Effect.ensuring(Effect.raceFirst(ended, timedOut), unwatch)
    })
  }

  #send(words: ReadonlyArray<Bytes>, onError: (error: Bytes) => void): void {
    this.#unanswered++
    this.#connection.send(words, (reply) => {
      this.#unanswered--
      if (reply instanceof ConnectionLost) this.#endAll(unreachable(reply.reason))
      else if (reply.type === "error") onError(reply.text)
    })
  }

  #receive(items: ReadonlyArray<RespValue>): void {
    const push = decodePush(items)
    if (push === undefined) return this.#connection.close("sent a malformed push")
    const watch = this.#open.get(push.id)
    // The push has crossed LOCKSTEP.UNWATCH.
    if (watch === undefined) return
    if ("error" in push) return this.#end(push.id, this.#answerOf(push.error))
    watch.hasPart.openUnsafe()
    try {
      watch.onPart(push.part)
    } catch (defect) {
      return watch.end(Effect.die(defect))
    }
    if (watch.mode === "once" && push.part.isLast) this.#end(push.id, { type: "replied", reply: undefined })
  }

  /** Ends a watch that the server no longer has. */
  #end(id: number, answer: Answer<void>): void {
    const watch = this.#open.get(id)
    this.#open.delete(id)
    watch?.end(Effect.succeed(answer))
  }

  #endAll(answer: Answer<never>): void {
    for (const id of Array.from(this.#open.keys())) this.#end(id, answer)
  }
}
