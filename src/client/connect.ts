/** The client with promises: `connect` wraps a clerk. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import type { Operation, Said } from "../kv/Map.ts"
import { addressOf } from "../wire/Address.ts"
import type { Address } from "../wire/Address.ts"
import { makeClerk, OutcomeUnknown, Unavailable } from "./Clerk.ts"
import type { ClerkError, ClerkOptions, ReadOptions } from "./Clerk.ts"
import { expectTexts } from "./expectTexts.ts"
import type { LockLost, LockOptions } from "./Lock.ts"
import type { WatchUpdate } from "./PrefixView.ts"
import { prefixWatches } from "./PrefixWatch.ts"
import type { WatchOptions } from "./PrefixWatch.ts"
import { promisedLock } from "./PromisedLock.ts"
import type { Lock } from "./PromisedLock.ts"
import { promisedWatch } from "./PromisedWatch.ts"
import { layer } from "./RemoteServers.ts"
import { putWithTtl } from "./withTtl.ts"
import type { Certificates } from "../wire/Certificates.ts"

export interface ConnectOptions extends ClerkOptions {
  /** Where clients are answered, as HOST:PORT; some of the servers will do, since they name the leader. */
  readonly servers: ReadonlyArray<string>
  /** For a cluster with TLS, PEM texts. */
  readonly certificates?: Certificates | undefined
  /** The name of the cluster; default: that of the first server reached. A server of another cluster gets no request. */
  readonly cluster?: string | undefined
}

export interface CallOptions {
  /** Gives the command up when it is aborted, as if its time were over. */
  readonly signal?: AbortSignal | undefined
}

export interface PutOptions extends CallOptions {
  /** The key expires after so many milliseconds, unless it is written again. Absent: the key does not expire. */
  readonly ttl?: number | undefined
}

/**
 * Keys and values are text. Commands may be under way together, and take effect in any order then.
 *
 * Promises are rejected with `Unavailable` (no effect, certainly), `OutcomeUnknown`, or `SessionExpired` (unknown, too, but it
 * won't take effect any more).
 */
export interface Client {
  /** The key's value, without an entry of the log; null when absent. */
  readonly get: (key: string, options?: ReadOptions & CallOptions) => Promise<string | null>
  readonly put: (key: string, value: string, options?: PutOptions) => Promise<void>
  /** To an absent key it is a `put`. */
  readonly append: (key: string, value: string, options?: CallOptions) => Promise<void>
  /** Puts `to` if the value is `from` (null: if the key is absent); whether it was. A written key loses its TTL. */
  readonly cas: (key: string, from: string | null, to: string, options?: CallOptions) => Promise<boolean>
  /** Whether the key was there. */
  readonly delete: (key: string, options?: CallOptions) => Promise<boolean>
  /** A `cas` of several keys at one moment: if all have the values of `from`, they get those of `to`; null: absent. Whether they had. A written key loses its TTL. */
  readonly swap: (from: Iterable<Said>, to: Iterable<Said>, options?: CallOptions) => Promise<boolean>
  /** Takes the lock as soon as it is free, and keeps it until it is released. Rejected with `Unavailable` if somebody else has it all the time, and also in an outage: see its `reason`. */
  readonly lock: (name: string, options?: LockOptions & CallOptions) => Promise<Lock>
  /** The keys that begin with `prefix`, sorted, with their values. The read of each shard is linearizable. */
  readonly list: (prefix: string, options?: CallOptions) => Promise<Map<string, string>>
  /**
   * The listing, and then an update whenever it has changed. Only the first listing can time out; afterwards the watch
   * reconnects until the loop is left, `signal` aborts or the client is closed. It fails after a rebuild with another
   * sharding or, without the option `cluster`, another name. A slow consumer gets merged changes.
   */
  readonly watch: (prefix: string, options?: WatchOptions & CallOptions) => AsyncIterableIterator<WatchUpdate>
  /** Rejects pending commands, releases the locks and ends the connections. During an outage, this can take the longest lease, plus 10 s for a pending `lock`. */
  readonly close: () => Promise<void>
}

/** Connections are made when they are needed. Throws without an address, or if one isn't any. */
export const connect = ({ certificates, cluster, servers, ...options }: ConnectOptions): Client => {
  if (servers.length === 0) throw new TypeError("no servers")
  if (cluster !== undefined && typeof cluster !== "string") throw new TypeError("cluster: expected the name of the cluster")
  const addresses = new Map(servers.map((text) => [text, addressIn(text)]))
  const scope = Scope.makeUnsafe()
  const [clerk, watches] = Effect.runSync(
    Effect.flatMap(
      Layer.buildWithScope(layer({ servers: addresses, certificates, cluster }), scope),
      (context) => Effect.provideContext(Effect.zip(makeClerk(options), prefixWatches(options)), context)
    )
  )
  const closing = new AbortController()
  /** Calls and locks do not listen to `closing`, because Node visits all listeners of a signal to add one. */
  const onClose = new Set<() => void | Promise<void>>()
  const onFiberStart = (fiber: Fiber.Fiber<unknown, unknown>): void => {
    const interrupt = (): void => fiber.interruptUnsafe()
    onClose.add(interrupt)
    fiber.addObserver(() => onClose.delete(interrupt))
  }

  const execute = (operation: Operation, options?: CallOptions) => run(operation, clerk.execute(operation), options)

  const run = async <A>(operation: Operation, effect: Effect.Effect<A, ClerkError | LockLost>, { signal }: CallOptions = {}): Promise<A> => {
    expectTexts(operation)
    if (closing.signal.aborted) throw new Unavailable({ operation, reason: "the client is closed" })
    if (signal?.aborted === true) throw new Unavailable({ operation, reason: "given up by its caller" })
    // Many calls may share the caller's signal too, so each listens to a signal that depends on it.
    const exit = await Effect.runPromiseExit(effect, { onFiberStart, signal: signal && AbortSignal.any([signal]) })
    if (Exit.isSuccess(exit)) return exit.value
    if (!Cause.hasInterruptsOnly(exit.cause)) throw Cause.squash(exit.cause) as ClerkError
    throw new OutcomeUnknown({ operation, reason: closing.signal.aborted ? "the client was closed" : "given up by its caller" })
  }

  let closed: Promise<void> | undefined
  const close = async (): Promise<void> => {
    closing.abort()
    // Each release can take a whole lease, so all run together.
    await Promise.allSettled(Array.from(onClose, (listener) => listener()))
    await Effect.runPromise(Scope.close(scope, Exit.void))
  }

  return {
    get: (key, options) => run({ op: "get", key }, clerk.get(key, options), options),
    put: async (key, value, options) => {
      expectTexts({ op: "put", key, value })
      await execute(options?.ttl === undefined ? { op: "put", key, value } : putWithTtl(key, value, options.ttl), options)
    },
    append: async (key, value, options) => void await execute({ op: "append", key, value }, options),
    cas: (key, from, to, options) => execute({ op: "cas", key, from, to }, options) as Promise<boolean>,
    delete: (key, options) => execute({ op: "delete", key }, options) as Promise<boolean>,
    swap: (from, to, options) => execute({ op: "swap", from: [...from], to: [...to] }, options) as Promise<boolean>,
    list: async (prefix, options) => run({ op: "get", key: checkedPrefix(prefix) }, watches.list(prefix), options),
    watch: (prefix, { onStatus, signal } = {}) => {
      const operation = { op: "get", key: checkedPrefix(prefix) } as const
      if (closing.signal.aborted) throw new Unavailable({ operation, reason: "the client is closed" })
      return promisedWatch(watches.open(prefix, { onStatus }), signal === undefined ? [closing.signal] : [closing.signal, signal])
    },
    lock: async (name, options) => {
      const operation = { op: "get", key: name } as const
      expectTexts(operation, "lock")
      return promisedLock({ clerk, onClose, run: (effect, signal) => run(operation, effect, { signal }) }, name, options)
    },
    close: () => {
      if (closed !== undefined) return closed
      // A listener of `lost` may call `close` before the first call has returned, so the promise must exist by then.
      const { promise, resolve } = Promise.withResolvers<void>()
      closed = promise
      resolve(close())
      return promise
    }
  }
}

const checkedPrefix = (prefix: string): string => {
  if (typeof prefix !== "string") throw new TypeError(`prefix ${String(prefix)}: expected a string`)
  return prefix
}

const addressIn = (text: string): Address => {
  const address = addressOf(text)
  if (address === undefined) throw new TypeError(`"${text}" is not an address: expected HOST:PORT`)
  return address
}
