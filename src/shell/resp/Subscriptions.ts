/**
 * The subscriptions of one connection. Subscriptions to the same key range share a watch, so they see the changes of a
 * key in one order. A Redis client cannot be told of a gap, so the connection is closed when any watch ends. The
 * watches never pause: messages wait in the connection, until `PushPool` drops it.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { ViewPart } from "../../client/WatchEvents.ts"
import type { Pushes } from "../../wire/Pushes.ts"
import { type Bytes, encode, type Protocol } from "../../wire/Resp.ts"
import { type KeyRange, type Kind, messagesOf, rangesOf, type Subscription } from "./Channels.ts"
import { type NotOpened, RangeWatch, type WatchSources } from "./RangeWatch.ts"

interface Connection {
  readonly pushes: Pushes
  readonly protocol: Protocol
}

interface Feed {
  readonly id: string
  readonly watch: RangeWatch
  readonly subscriptions: Set<Subscription>
}

export class Subscriptions {
  readonly #connection: Connection
  readonly #feeds = new Map<string, Feed>()
  readonly #named: Record<Kind, Map<Bytes, { subscription: Subscription; feeds: ReadonlyArray<Feed> }>> = {
    channel: new Map(),
    pattern: new Map()
  }
  readonly #ended = Latch.makeUnsafe()
  #messages = 0

  /** `onEnd` is called when the connection is closed or reset. */
  constructor(connection: Connection, onEnd: () => void) {
    this.#connection = connection
    connection.pushes.add({
      onEnd: () => {
        for (const kind of ["channel", "pattern"] as const) for (const name of this.names(kind)) this.remove(kind, name)
        onEnd()
        this.#ended.openUnsafe()
      }
    })
  }

  get count(): number {
    return this.#named.channel.size + this.#named.pattern.size
  }

  names(kind: Kind): ReadonlyArray<Bytes> {
    return [...this.#named[kind].keys()]
  }

  /**
   * Adds subscriptions that the connection lacks, and succeeds once no later change can be missed. After a failure none
   * of them remains. A failure is not final if a message, which may be one of theirs, was sent in the meantime.
   */
  add(kind: Kind, names: ReadonlySet<Bytes>, sources: WatchSources, deadline: number): Effect.Effect<void, NotOpened> {
    return Effect.suspend(() => {
      const [messages, open] = [this.#messages, new Set(this.#feeds.values())]
      for (const name of names) {
        const subscription = { kind, name }
        const feeds = rangesOf(subscription, sources.front).map((range) => this.#feedOf(range))
        for (const feed of feeds) feed.subscriptions.add(subscription)
        this.#named[kind].set(name, { subscription, feeds })
      }
      const added = [...this.#feeds.values()].filter((feed) => !open.has(feed))
      const opened = Effect.forEach(added, ({ watch }) => watch.open(sources, deadline), { concurrency: 64 })
      const ended = Effect.andThen(this.#ended.await, Effect.fail({ reason: "the connection ended", isFinal: false }))
      return Effect.asVoid(Effect.raceFirst(opened, ended)).pipe(
        Effect.mapError(({ isFinal, reason }) => ({ reason, isFinal: isFinal && messages === this.#messages })),
        Effect.onError(() =>
          Effect.sync(() => {
            for (const name of names) this.remove(kind, name)
            for (const { watch } of added) watch.close()
          })
        )
      )
    })
  }

  remove(kind: Kind, name: Bytes): void {
    const found = this.#named[kind].get(name)
    if (found === undefined) return
    this.#named[kind].delete(name)
    for (const { id, subscriptions, watch } of found.feeds) {
      subscriptions.delete(found.subscription)
      if (subscriptions.size > 0) continue
      this.#feeds.delete(id)
      watch.close()
    }
  }

  #feedOf(range: KeyRange): Feed {
    const id = `${range.shard} ${range.prefix}`
    return this.#feeds.getOrInsertComputed(id, () => {
      const subscriptions = new Set<Subscription>()
      const watch = new RangeWatch(range, {
        send: (part) => this.#send(part, subscriptions),
        end: () => this.#connection.pushes.close()
      })
      return { id, watch, subscriptions }
    })
  }

  /** Every change of a part has happened, so its messages do not wait for the rest of the view. */
  #send({ changes }: ViewPart, subscriptions: ReadonlySet<Subscription>): boolean {
    const { protocol, pushes } = this.#connection
    for (const change of changes) {
      for (const message of messagesOf(change, subscriptions)) {
        this.#messages++
        pushes.send(encode(message, protocol))
      }
    }
    return true
  }
}
