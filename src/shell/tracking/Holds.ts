/**
 * The registrations of WATCH in this process. A *hold* is one connection's, from its first WATCH until EXEC, DISCARD,
 * UNWATCH or its end. A key is tracked while any hold has it.
 */

/** The heap that a hold, or one of its keys, takes beside the key's bytes. */
export const overheadBytes = 256

/** The replica that tracks some of a hold's keys. */
export interface Tracker {
  readonly drop: (key: string) => void
}

interface Hold {
  readonly keys: Map<Tracker, Set<string>>
  bytes: number
}

export class Holds {
  readonly #maxBytes: number
  readonly #holds = new Map<string, Hold>()
  #bytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  get bytes(): number {
    return this.#bytes
  }

  /**
   * Returns whether the hold is open now. It is opened before its read, which may end after the release and must then
   * register nothing.
   */
  open(id: string): boolean {
    if (this.#holds.has(id)) return true
    if (this.#bytes + overheadBytes > this.#maxBytes) return false
    this.#holds.set(id, { keys: new Map(), bytes: overheadBytes })
    this.#bytes += overheadBytes
    return true
  }

  /** Adds the keys to the hold, and returns those that are new to it; `undefined`: it is not open, or they do not fit. */
  add(id: string, tracker: Tracker, keys: ReadonlyArray<string>): ReadonlyArray<string> | undefined {
    const hold = this.#holds.get(id)
    const held = hold?.keys.get(tracker) ?? new Set<string>()
    const added = [...new Set(keys)].filter((key) => !held.has(key))
    const bytes = added.reduce((sum, key) => sum + key.length + overheadBytes, 0)
    if (hold === undefined || this.#bytes + bytes > this.#maxBytes) return undefined
    for (const key of added) held.add(key)
    hold.keys.set(tracker, held)
    hold.bytes += bytes
    this.#bytes += bytes
    return added
  }

  release(id: string): void {
    const hold = this.#holds.get(id)
    if (hold === undefined) return
    this.#holds.delete(id)
    this.#bytes -= hold.bytes
    for (const [tracker, keys] of hold.keys) for (const key of keys) tracker.drop(key)
  }
}
