/** A server's watch of a key range for one of its clients: at its own replica or, if that fails, at another server. */
import * as Effect from "effect/Effect"
import type { Front } from "../../client/Frontend.ts"
import { attemptTimeout, leaders } from "../../client/Leader.ts"
import { patiently, Servers } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Watch, WatchHandle, WatchSink } from "../../client/WatchEvents.ts"
import type { ServerId } from "../../raft/Server.ts"
import { taskRunner } from "../../wire/Tasks.ts"
import type { KeyRange } from "./Channels.ts"

/** Why a watch did not open. `isFinal`: a server refused it, so a retry fails too. */
export interface NotOpened {
  readonly reason: string
  readonly isFinal: boolean
}

export interface WatchSources {
  readonly front: Front["Service"]
  readonly servers: Servers["Service"]
}

const unavailable: Watch = (_, sink) => {
  sink.end({ type: "refused", reason: "it offers no watches" })
  return { resume() {}, close() {} }
}

const remoteWatch = (watch: NonNullable<Servers["Service"]["watch"]>, server: ServerId): Effect.Effect<Watch> =>
  Effect.map(taskRunner("watch at another server"), (run) => ({ prefix, shard }, sink) => {
    const ended = watch(server, { prefix, shard, mode: "changes" }, attemptTimeout, (part) => void sink.send(part))
    const fiber = run(Effect.map(ended, (answer) => sink.end(answer as Answer<never>)))
    return { resume() {}, close: () => fiber.interruptUnsafe() }
  })

const watchAt = ({ front, servers }: WatchSources, server: ServerId): Effect.Effect<Watch> =>
  server === front.id
    ? Effect.succeed(front.watch ?? unavailable)
    : servers.watch === undefined
    ? Effect.succeed(unavailable)
    : remoteWatch(servers.watch, server)

export class RangeWatch {
  readonly #range: KeyRange
  readonly #sink: WatchSink
  #handle: WatchHandle | undefined

  /** The sink hears nothing until the watch is open. */
  constructor(range: KeyRange, sink: WatchSink) {
    this.#range = range
    this.#sink = sink
  }

  /**
   * Succeeds once every later change reaches the sink, unless the sink is told of the end. The caller closes a watch
   * that did not open.
   */
  open(sources: WatchSources, deadline: number): Effect.Effect<void, NotOpened> {
    let isFinal = false
    const attempt = (server: ServerId, leftMs: number): Effect.Effect<Answer<true>> =>
      watchAt(sources, server).pipe(
        Effect.flatMap((watch) => patiently(this.#attempt(watch), Math.min(leftMs, attemptTimeout))),
        Effect.tap(({ type }) => Effect.sync(() => isFinal = type === "refused"))
      )
    return leaders.pipe(
      Effect.provideService(Servers, sources.servers),
      Effect.flatMap((leaderOf) => leaderOf(sources.front.id, this.#range.shard).find(attempt, deadline)),
      Effect.flatMap(({ reply, trouble }) => reply ? Effect.void : Effect.fail({ reason: trouble, isFinal }))
    )
  }

  close(): void {
    this.#handle?.close()
    this.#handle = undefined
  }

  #attempt(watch: Watch): Effect.Effect<Answer<true>> {
    return Effect.callback((resume) => {
      this.close()
      let isOpen = false
      this.#handle = watch(
        { ...this.#range, lists: false },
        {
          send: (part) => {
            if (isOpen) return this.#sink.send(part)
            isOpen = part.isLast
            if (isOpen) resume(Effect.succeed({ type: "replied", reply: true }))
            return true
          },
          end: (answer) => isOpen ? this.#sink.end(answer) : resume(Effect.succeed(answer))
        }
      )
      return Effect.sync(() => this.close())
    })
  }
}
