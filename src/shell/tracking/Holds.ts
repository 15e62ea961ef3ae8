/**
 * The registrations of WATCH in this process. A *hold* is one connection's, from its first WATCH until EXEC, DISCARD,
 * UNWATCH or its end. A key is tracked while any hold has it.
 */
import type { ByteBudget } from "../Budget.ts"

/** The heap that a hold, or one of its keys, takes beside the key's bytes. */
const overheadBytes = 256

/** The replica that tracks some of a hold's keys. */
export interface Tracker {
  readonly drop: (key: string) => void
}

interface Hold {
  readonly keys: Map<Tracker, Set<string>>
  bytes: number
}

export class Holds {
  readonly #budget: Pick<ByteBudget, "limit" | "watchedBytes">
  readonly #holds = new Map<string, Hold>()

  constructor(budget: Pick<ByteBudget, "limit" | "watchedBytes">) {
    this.#budget = budget
  }

  /**
   * Returns whether the hold is open now. It is opened before its read, which may end after the release and must then
   * register nothing.
   */
  open(id: string): boolean {
    if (this.#holds.has(id)) return true
    if (!this.#take(overheadBytes)) return false
    this.#holds.set(id, { keys: new Map(), bytes: overheadBytes })
    return true
  }

  /** Adds the keys to the hold, and returns those that are new to it; `undefined`: it is not open, or they do not fit. */
  add(id: string, tracker: Tracker, keys: ReadonlyArray<string>): ReadonlyArray<string> | undefined {
    const hold = this.#holds.get(id)
    const held = hold?.keys.get(tracker) ?? new Set<string>()
    const added = [...new Set(keys)].filter((key) => !held.has(key))
    const bytes = added.reduce((sum, key) => sum + key.length + overheadBytes, 0)
    if (hold === undefined || !this.#take(bytes)) return undefined
    for (const key of added) held.add(key)
    hold.keys.set(tracker, held)
    hold.bytes += bytes
    return added
  }

  release(id: string): void {
    const hold = this.#holds.get(id)
    if (hold === undefined) return
    this.#holds.delete(id)
    this.#budget.watchedBytes -= hold.bytes
    for (const [tracker, keys] of hold.keys) for (const key of keys) tracker.drop(key)
  }

  #take(bytes: number): boolean {
    const fits = this.#budget.watchedBytes + bytes <= this.#budget.limit
    if (fits) this.#budget.watchedBytes += bytes
    return fits
  }
}
