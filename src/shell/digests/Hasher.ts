/** Hashes one state at a time, in slices between other work, and accounts for the time that this takes. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Sliced } from "../../raft/Machine.ts"
import type { Index } from "../../raft/Server.ts"
import { isError, toError } from "../../wire/errors.ts"
import { now } from "../../wire/Timer.ts"
import type { Omitted, OutlinedDigest } from "./Outline.ts"

export interface HasherOptions<State> {
  readonly clock: Clock.Clock
  readonly digest: OutlinedDigest<State>
  /** Completes once the applied state is durable. */
  readonly applied: Effect.Effect<unknown>
  /** The last index that the latest snapshot covers. */
  readonly snapshotIndex: () => Index
  /** The number of groups in the process, which divide the time for hashing. */
  readonly groups: () => number
  readonly onHashed: (index: Index, digest: string, milliseconds: number) => void
}

/** The share of a server's time, in the long run. */
const hashShare = 0.01
/** The milliseconds of hashing that a server can save up, so that a small state is compared without a pause. */
const burstMs = 100

/** Limits the time that a group spends on hashing its state. */
class HashBudget {
  /** The time at which all hashing so far is within the share. */
  #paidAt = -Infinity

  spend(time: number, milliseconds: number): void {
    this.#paidAt = Math.max(this.#paidAt, time - burstMs / hashShare) + milliseconds / hashShare
  }

  allows(time: number): boolean {
    return time >= this.#paidAt
  }
}

export class Hasher<State> {
  readonly budget = new HashBudget()
  readonly #options: HasherOptions<State>
  readonly #hasWork = Latch.makeUnsafe(false)
  /** The hashing in progress. It holds the only old state that a comparison needs. */
  #work: { readonly index: Index; readonly slices: Sliced<string> } | undefined
  /** Why the latest state could not be hashed; `undefined` once a state has been. */
  failure: string | undefined

  constructor(options: HasherOptions<State>) {
    this.#options = options
  }

  get isBusy(): boolean {
    return this.#work !== undefined
  }

  /** Replaces the hashing in progress. */
  begin(index: Index, state: State, omitted: Omitted): void {
    const { digest } = this.#options
    const slices = (function*() {
      return yield* digest.of(state, omitted)
    })()
    this.#work = { index, slices }
    this.#hasWork.openUnsafe()
  }

  abandon(): void {
    this.#work = undefined
  }

  /** Waits for a state, and hashes it or gives it up. */
  readonly next: Effect.Effect<void> = Effect.gen({ self: this }, function*() {
    const { applied, clock, onHashed, snapshotIndex } = this.#options
    yield* this.#hasWork.await
    this.#hasWork.closeUnsafe()
    const [work, startedAt] = [this.#work, now(clock)]
    if (work === undefined) return
    // Until the state is durable, a crash can undo an entry that a sole voter has applied.
    yield* applied
    // A state from before the latest snapshot would need memory that the leader's estimate does not cover.
    while (this.#work === work && work.index >= snapshotIndex()) {
      const slice = this.#slice(work.slices)
      if (isError(slice)) {
        this.failure = `the state at index ${work.index} cannot be hashed, so writes are refused: ${slice.message}`
        break
      }
      if (slice.done === true) {
        this.failure = undefined
        onHashed(work.index, slice.value, now(clock) - startedAt)
        break
      }
      yield* Effect.yieldNow
    }
    if (this.#work === work) this.abandon()
  })

  #slice(slices: Sliced<string>): IteratorResult<void, string> | Error {
    const { clock, groups } = this.#options
    const startedAt = now(clock)
    try {
      return slices.next()
    } catch (cause) {
      return toError(cause)
    } finally {
      this.budget.spend(startedAt, groups() * (now(clock) - startedAt))
    }
  }
}
