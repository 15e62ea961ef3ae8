/**
 * The way from one view to the next. One cohort travels it at a time. Watchers that were slow wait where they stopped,
 * and join the cohort when it passes, so that they do not each repeat the rest of a long comparison.
 */
import { Cohort } from "./Cohort.ts"
import type { Comparison } from "./Comparison.ts"
import { changesIn } from "./EventQueue.ts"
import type { Batch } from "./EventQueue.ts"
import { madeEntries } from "./KeyIndex.ts"
import type { KeyIndex } from "./KeyIndex.ts"
import { emptyView } from "./View.ts"
import type { View } from "./View.ts"
import type { Watcher } from "./Watcher.ts"
import type { Task } from "./Worker.ts"

/** A point on a leg. `done`: the number of pairs that were compared before it. */
export interface Position {
  readonly leg: Leg
  readonly rest: Comparison
  readonly done: number
}

export interface LegEvents {
  /** A watcher with a full connection has missed the part that begins at this position. */
  readonly onStall: (watcher: Watcher, position: Position, isOnlyPart: boolean) => void
  /** A cohort begins to send its last parts. `onArrival` follows. */
  readonly onLastParts: () => void
  readonly onArrival: (cohort: Cohort, view: View) => void
}

export class Leg {
  readonly from: View
  readonly to: View
  /** The events that lead subscribers to `to`. Their leg has nothing to compare, so its `from` is `to`. */
  readonly batches: ReadonlyArray<Batch>
  /** The entries that the index has made for a listing. */
  selected = 0
  /** By `done`. */
  readonly #waiting = new Map<number, { readonly cohort: Cohort; readonly position: Position }>()
  #travelling: Cohort | undefined

  constructor(cohort: Cohort, from: View, to: View, batches: Leg["batches"] = []) {
    this.#travelling = cohort
    this.from = from
    this.to = to
    this.batches = batches
  }

  /** Sends the events, and finds the tables to compare. Only the watchers of the first cohort ever enter the leg. */
  *begin(keys: KeyIndex): Task {
    const cohort = this.#travelling!
    yield* cohort.notify(changesIn(this.batches), this.to.epoch)
    const to = this.from === emptyView ? yield* keys.select(this.to.data, cohort.watchers.prefixes) : this.to.data
    if (to !== this.to.data) this.selected = madeEntries(to)
    this.enter(cohort, { leg: this, rest: { from: this.from.data, to }, done: 0 })
  }

  /** Lets the cohort go on from the position, in the current or the next `run`. */
  enter(cohort: Cohort, position: Position): void {
    const other = this.#waiting.get(position.done)?.cohort
    this.#waiting.set(position.done, { cohort: other?.merge(cohort) ?? cohort, position })
  }

  *watchers(): Generator<Watcher> {
    yield* this.#travelling?.watchers ?? []
    for (const { cohort } of this.#waiting.values()) yield* cohort.watchers
  }

  /** Runs until every watcher has arrived or is stalled. */
  *run(events: LegEvents): Task {
    while (this.#waiting.size > 0) yield* this.#travel(this.#waiting.get(this.#nextStop(-1))!.position, events)
    this.#travelling = undefined
  }

  #nextStop(after: number): number {
    let stop = Infinity
    for (const done of this.#waiting.keys()) if (done > after && done < stop) stop = done
    return stop
  }

  *#travel(start: Position, { onArrival, onLastParts, onStall }: LegEvents): Task {
    let cohort = new Cohort()
    for (let position = start;;) {
      const { done } = position
      cohort = this.#travelling = this.#waiting.get(done)?.cohort.merge(cohort) ?? cohort
      this.#waiting.delete(done)
      if (cohort.watchers.size === 0) return
      const { draft, pairs, rest } = yield* cohort.compare(this, position.rest, this.#nextStop(done) - done)
      const isLast = rest === undefined
      if (isLast) onLastParts()
      const onFull = (watcher: Watcher): void => onStall(watcher, position, done === 0 && isLast)
      yield* cohort.send(draft, { isLast, epoch: this.to.epoch }, onFull)
      if (isLast) return onArrival(cohort, this.to)
      position = { leg: this, rest, done: done + pairs }
      yield this.#waiting.size / 8
    }
  }
}
