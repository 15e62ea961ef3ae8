/** A server's reading of log time: the anchor of `src/kv/LogTime.ts` on the server's monotonic clock. */
import type * as Clock from "effect/Clock"
import { Anchored, ReadingAt, Reset } from "../../kv/LogTime.ts"
import type { Anchor, EntryKind } from "../../kv/LogTime.ts"
import type { Machine } from "../../raft/Machine.ts"
import type { Term } from "../../raft/Server.ts"
import { now } from "../../wire/Timer.ts"

export class MachineClock<State> {
  readonly #clock: Clock.Clock
  readonly #timeOf: ((state: State) => number) | undefined
  #anchor: Anchor

  /** `state`: the state that the server starts with. */
  constructor(clock: Clock.Clock, { timeOf }: Pick<Machine<State, never, unknown>, "timeOf">, state: State) {
    this.#clock = clock
    this.#timeOf = timeOf
    this.#anchor = Reset(this.timeOf(state), now(clock))
  }

  /** The server's monotonic clock, in milliseconds. */
  now(): number {
    return now(this.#clock)
  }

  /** The state's log time; 0 for a machine without one. */
  timeOf(state: State): number {
    return this.#timeOf?.(state) ?? 0
  }

  /** Resets the anchor after a snapshot has installed this state. */
  installed(state: State): void {
    this.#anchor = Reset(this.timeOf(state), now(this.#clock))
  }

  /** Updates the anchor after the entry has produced this state. `led`: the term that this server leads, or 0. */
  applied(state: State, entry: EntryKind, led: Term, at: number = this.now()): void {
    this.#anchor = Anchored(this.#anchor, entry, led, this.timeOf(state), at)
  }

  /** Whole milliseconds since the state's time; for a machine without one, since 1970. */
  elapsed(state: State): number {
    if (this.#timeOf === undefined) return this.#clock.currentTimeMillisUnsafe()
    return ReadingAt(this.#anchor, now(this.#clock)) - this.#timeOf(state)
  }
}
