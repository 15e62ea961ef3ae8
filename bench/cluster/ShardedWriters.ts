/** Clients that write to a sharded cluster, and record when each write was called and acknowledged. */
import * as Effect from "effect/Effect"
import type { Client } from "../../entries/client.ts"

const value = "x".repeat(256)
export const largeValue = "x".repeat(16 * 1024)
/** Commands that are under way together in one session, at most. */
const together = 32

/** Milliseconds, as `performance.now()` has them. */
interface Write {
  readonly called: number
  readonly returned: number
}

export class Writers {
  readonly #writes: Array<Write> = []

  /** So many, each with one write after the other to one of the keys after the other, for as long as the scope is open. */
  static readonly start = Effect.fnUntraced(
    function*(client: Client, count: number, keys: ReadonlyArray<string>) {
      const writers = new Writers()
      let turn = 0
      const write = Effect.suspend(() => {
        const called = performance.now()
        return Effect.map(
          Effect.promise(() => client.put(keys[turn++ % keys.length]!, value)),
          () => void writers.#writes.push({ called, returned: performance.now() })
        )
      })
      for (let n = 0; n < count; n++)
        yield* Effect.forkScoped(Effect.forever(write))
      return writers
    }
  )

  /** Acknowledged writes per second. */
  rate(from: number, to: number): number {
    return 1000 * this.#writes.filter(({ returned }) => returned >= from && returned < to).length / (to - from)
  }

  /** Milliseconds that the longest write took of those that were under way then. */
  longest(from: number, to: number): number {
    return this.#writes.reduce(
      (most, { called, returned }) => called < to && returned >= from ? Math.max(most, returned - called) : most,
      0
    )
  }
}

/** Gives each of these keys a value of 16 KiB. */
export const fill = (client: Client, keys: ReadonlyArray<string>): Effect.Effect<void> =>
  Effect.forEach(keys, (key) => Effect.promise(() => client.put(key, largeValue)), {
    concurrency: together,
    discard: true
  })
