/**
 * The events of one shard that its subscribers have yet to hear. They wait in batches, and a batch ends where a leg
 * does. While the subscribers are behind, an event replaces an earlier one of the same key and kind, so that a busy key
 * fills no queue.
 */
import type { KeyChange } from "../../client/WatchEvents.ts"
import type { Index } from "../../raft/Server.ts"
import { isRemoval, removedKeys } from "./Events.ts"
import type { Event } from "./Events.ts"

/** The estimated memory of an event, apart from its key and its value. */
export const eventBytes = 200

/** The start of each batch that keeps all its events. */
const unmergedBytes = 65_536

export class Batch {
  /** The index of the last entry. */
  index: Index = 0
  /** In log order. A replaced event leaves a hole. */
  readonly events: Array<Event | undefined> = []
  /** The positions of the events that may be replaced, by key. */
  readonly #sets = new Map<string, number>()
  readonly #deletions = new Map<string, number>()
  #bytes = 0

  add(event: Event): void {
    const position = this.events.push(event) - 1
    if (isRemoval(event)) return
    const [key, value] = event
    this.#bytes += eventBytes + key.length + (value?.length ?? 0)
    if (this.#bytes <= unmergedBytes) return
    const positions = value === null ? this.#deletions : this.#sets
    const earlier = positions.get(key)
    if (earlier !== undefined) this.events[earlier] = undefined
    positions.set(key, position)
  }
}

export function* changesIn(batches: ReadonlyArray<Batch>): Generator<KeyChange> {
  for (const { events } of batches) {
    for (const event of events) {
      if (event !== undefined) yield* isRemoval(event) ? removedKeys(event) : [event]
    }
  }
}

export class EventQueue {
  /** The entries after the feed's latest state, in log order. They may not be durable yet. */
  readonly #ahead: Array<{ readonly index: Index; readonly events: ReadonlyArray<Event> }> = []
  #batches: Array<Batch> = []
  /** The last batch, unless a leg has taken it. */
  #open: Batch | undefined

  note(index: Index, events: ReadonlyArray<Event>): void {
    if (events.length > 0) this.#ahead.push({ index, events })
  }

  /** Moves the events of the entries up to `index` into the last batch, and returns whether there were any. */
  advance(index: Index): boolean {
    const entries = this.#ahead.splice(0, this.#ahead.findLastIndex((entry) => entry.index <= index) + 1)
    for (const entry of entries) {
      if (this.#open === undefined) this.#batches.push(this.#open = new Batch())
      this.#open.index = entry.index
      for (const event of entry.events) this.#open.add(event)
    }
    return entries.length > 0
  }

  after(index: Index): ReadonlyArray<Batch> {
    return this.#batches.filter((batch) => batch.index > index)
  }

  /** The batches of a leg from the view at `index` to the latest one. Later events begin a new batch. */
  take(index: Index): ReadonlyArray<Batch> {
    this.#open = undefined
    return this.after(index)
  }

  dropUpTo(index: Index): void {
    if (this.#open !== undefined && this.#open.index <= index) this.#open = undefined
    if ((this.#batches[0]?.index ?? Infinity) <= index) this.#batches = [...this.after(index)]
  }
}
