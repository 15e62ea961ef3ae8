/** Clients that overwrite random keys without a pause, and the times at which their writes are acknowledged. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { connect } from "../../src/client/RespConnection.ts"

const value = "v".repeat(100)
const keyOf = (n: number): string => `key:${n}`
const keysPerFill = 500

/**
 * Sends commands one at a time, until `next` has none. After an error, the client repeats its command at the next
 * server, as it would behind a load balancer.
 */
const runClient = Effect.fnUntraced(function*(
  ports: ReadonlyArray<number>,
  first: number,
  next: () => ReadonlyArray<string> | undefined,
  onWrite: () => void = () => {}
): Effect.fn.Return<void> {
  let command = next()
  const useServer = Effect.fnUntraced(function*(port: number) {
    const connection = yield* connect({ host: "127.0.0.1", port, connectTimeout: 1000 })
    while (command !== undefined && (yield* connection.command(command)).type === "simple") {
      onWrite()
      command = next()
    }
  }, Effect.scoped)
  for (let n = first; command !== undefined; n++) {
    yield* Effect.ignore(useServer(ports[n % ports.length]!))
    yield* Effect.sleep(10)
  }
})

/** Writes each of the keys once. */
export const fill = (ports: ReadonlyArray<number>, keys: number): Effect.Effect<void> => {
  let written = 0
  const next = (): ReadonlyArray<string> | undefined => {
    const length = Math.min(keysPerFill, keys - written)
    return length === 0 ? undefined : ["MSET", ...Array.from({ length }, () => [keyOf(written++), value]).flat()]
  }
  return Effect.forEach(ports, (_, n) => runClient(ports, n, next), { concurrency: "unbounded", discard: true })
}

export class SteadyWriters {
  writes = 0
  #lastWriteAt = performance.now()
  #longestGapMs = 0

  /** The clients write until the scope closes. */
  static readonly start = Effect.fnUntraced(function*(
    ports: ReadonlyArray<number>,
    keys: number,
    clients: number
  ): Effect.fn.Return<SteadyWriters, never, Scope.Scope> {
    const writers = new SteadyWriters()
    const next = (): ReadonlyArray<string> => ["SET", keyOf(Math.floor(Math.random() * keys)), value]
    for (let n = 0; n < clients; n++) yield* Effect.forkScoped(runClient(ports, n, next, () => writers.#record()))
    return writers
  })

  #record(): void {
    const time = performance.now()
    this.#longestGapMs = Math.max(this.#longestGapMs, time - this.#lastWriteAt)
    this.#lastWriteAt = time
    this.writes++
  }

  /** Waits for the next write, and returns the longest time without one since the previous call. */
  readonly takeLongestGapMs: Effect.Effect<number> = Effect.gen({ self: this }, function*() {
    const before = this.writes
    while (this.writes === before) yield* Effect.sleep(1)
    const gapMs = this.#longestGapMs
    this.#longestGapMs = 0
    return gapMs
  })
}
