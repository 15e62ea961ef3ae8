/** Runs the work of all watches of a server in short slices, and limits its share of the time while writes go on. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { now } from "../../wire/Timer.ts"

/** Work that yields the cost of each step. One unit is about the cost of looking at one key. */
export type Task<A = void> = Generator<number, A, void>

/** The cost after which the event loop runs: about a millisecond. */
export const sliceCost = 4096

/** The share of a server's time that watches get while writes go on. */
export const watchShare = 0.2
/** The milliseconds of work that can be saved up, so that a lone write is sent without a pause. */
const burstMs = 20
/** Writes go on if the state has changed within this time. */
const quietMs = 20

export class Worker {
  readonly #clock: Clock.Clock
  readonly #hasTasks = Latch.makeUnsafe(false)
  /** The tasks take turns: those of this turn in reverse order, and those of the next. */
  #current: Array<Task> = []
  #next: Array<Task> = []
  /** The time at which all work so far is within the share. */
  #paidAt = -Infinity
  #writtenAt = -Infinity

  constructor(clock: Clock.Clock) {
    this.#clock = clock
  }

  add(task: Task): void {
    this.#next.push(task)
    this.#hasTasks.openUnsafe()
  }

  /** Records that the state of a watched replica has changed. */
  noteWrite(): void {
    this.#writtenAt = now(this.#clock)
  }

  /** Waits for a task, runs a slice, and pauses. */
  readonly step: Effect.Effect<void> = Effect.andThen(
    this.#hasTasks.await,
    Effect.suspend(() => {
      const startedAt = now(this.#clock)
      this.#chargeWrites(() => this.#slice())
      const restMs = this.#restAfter(startedAt, now(this.#clock))
      return restMs >= 1 ? Effect.sleep(restMs) : Effect.yieldNow
    })
  )

  #slice(): void {
    for (let cost = 0; cost < sliceCost;) {
      if (this.#current.length === 0) [this.#current, this.#next] = [this.#next.reverse(), this.#current]
      const task = this.#current.pop()
      if (task === undefined) return void this.#hasTasks.closeUnsafe()
      const step = task.next()
      cost += 1 + (step.value ?? 0)
      if (step.done !== true) this.#next.push(task)
    }
  }

  /** Connections write in microtasks after the slice. That can take longer than the slice, and counts too. */
  #chargeWrites(slice: () => void): void {
    let startedAt = 0
    queueMicrotask(() => startedAt = now(this.#clock))
    slice()
    queueMicrotask(() => this.#paidAt += (now(this.#clock) - startedAt) / watchShare)
  }

  #restAfter(startedAt: number, time: number): number {
    this.#paidAt = Math.max(this.#paidAt, startedAt - burstMs / watchShare) + (time - startedAt) / watchShare
    if (startedAt > this.#writtenAt + quietMs) this.#paidAt = Math.min(this.#paidAt, time)
    return this.#paidAt - time
  }
}

/** Calls `each` for all items, in steps of a task. `each` returns its cost. */
export function* inSteps<A>(items: Iterable<A>, each: (item: A) => number): Task {
  let cost = 0
  for (const item of items) {
    cost += each(item)
    if (cost < sliceCost / 2) continue
    yield cost
    cost = 0
  }
  if (cost > sliceCost / 16) yield cost
}
