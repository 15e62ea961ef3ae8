/**
 * The reads and buffered writes of commands on the store. The writes take effect later, atomically, and only if
 * everything that was read is unchanged.
 */
import { lastingFrom } from "../../kv/expiringKeys.ts"
import type { Operation, Said } from "../../kv/Map.ts"
import type { Bytes } from "../../wire/Resp.ts"

/** What keys had when somebody looked; null: absent. With their ends, it is as `lastingText` has it. */
export type Seen = ReadonlyMap<Bytes, string | null>

export class View {
  /** Keys that were looked at, though nobody has seen them yet: what was made of that counts for nothing. */
  readonly unseen = new Set<Bytes>()
  /** Likewise, the keys that `constant` was asked for. */
  readonly unseenConstants = new Set<Bytes>()
  readonly #seen: Seen
  readonly #constants: Seen
  readonly #hasEnds: boolean
  readonly #from = new Map<Bytes, string | null>()
  readonly #to = new Map<Bytes, string | null>()
  /** How long keys last from now on; null: as long as they would have. Others that get a value last. */
  readonly #lives = new Map<Bytes, number | null>()
  /** When keys end, of those where that matters. */
  readonly #until = new Map<Bytes, number | null>()
  #looksAtEnds: boolean
  #writtenBytes = 0

  constructor(seen: Seen, hasEnds = false, constants: Seen = new Map()) {
    this.#seen = seen
    this.#constants = constants
    this.#hasEnds = hasEnds
    this.#looksAtEnds = hasEnds
  }

  /** Whether it matters when keys end. */
  get looksAtEnds(): boolean {
    return this.#looksAtEnds
  }

  /** The total length of the values that are to be written. */
  get writtenBytes(): number {
    return this.#writtenBytes
  }

  /** The key's value, as commands before have left it; null when absent. */
  get(key: Bytes): string | null {
    const made = this.#to.get(key)
    if (made !== undefined) return made
    const seen = this.#seen.get(key)
    if (seen === undefined) {
      this.unseen.add(key)
      return null
    }
    const value = seen !== null && this.#hasEnds ? lastingFrom(seen).value : seen
    this.#from.set(key, value)
    return value
  }

  /** The value of a key that does not change while the server runs. The operation is not conditional on it. */
  constant(key: Bytes): string | null {
    if (!this.#constants.has(key)) this.unseenConstants.add(key)
    return this.#constants.get(key) ?? null
  }

  /** Gives it a value; null: it is deleted. `life`: how many milliseconds it lasts; null: as long as it would have. Absent: for ever. */
  set(key: Bytes, value: string | null, life?: number | null): void {
    // What commands before have said of it goes on to hold.
    const isSaid = this.#to.has(key) || this.#lives.has(key)
    this.#writtenBytes += (value?.length ?? 0) - (this.#to.get(key)?.length ?? 0)
    this.#to.set(key, value)
    if (value === null || life === undefined) this.#lives.delete(key)
    else if (life !== null || !isSaid) this.#lives.set(key, life)
  }

  /** How many milliseconds the key, which is there, has left; null: it lasts for ever. */
  left(key: Bytes): number | null {
    const life = this.#lives.get(key)
    if (typeof life === "number") return life
    if (life === undefined && this.#to.has(key)) return null
    const seen = this.#seen.get(key)
    if (seen === null) {
      // The key has no TTL only as long as it stays absent.
      this.#from.set(key, null)
      return null
    }
    if (seen === undefined || !this.#hasEnds) {
      this.#looksAtEnds = true
      this.unseen.add(key)
      return null
    }
    const { end, time } = lastingFrom(seen)
    this.#until.set(key, end)
    return end === null ? null : Math.max(0, end - time)
  }

  /** The key, which is there, lasts so long. */
  last(key: Bytes, life: number): void {
    this.#lives.set(key, life)
  }

  /** Keys whose values matter. */
  get looked(): ReadonlyArray<Bytes> {
    return [...new Set([...this.#from.keys(), ...this.unseen])]
  }

  /** What makes it so, unless it is answered by false; `undefined`: nothing has changed. */
  get operation(): Operation | undefined {
    const from = [...this.#from]
    // What stays as it is needn't be written, unless it is to last for ever by now.
    const to = [...this.#to].filter(([key, value]) => this.#from.get(key) !== value || (value !== null && !this.#lives.has(key)))
    const written = new Set(to.map(([key]) => key))
    const lives = [...this.#lives]
      .filter(([key, life]) => life !== null || (this.#from.get(key) !== null && written.has(key)))
    if (to.length === 0 && lives.length === 0) return undefined
    const until = [...this.#until]
    const isPlain = lives.length === 0 && until.length === 0
    return (isPlain ? this.#ofOneKey(from, to) : undefined)
      ?? { op: "swap", from, to, ...lives.length === 0 ? {} : { lives }, ...until.length === 0 ? {} : { until } }
  }

  /** The same for programs that know no swap: while there are some, all keys last for ever. */
  get older(): Operation | undefined {
    const to = [...this.#to].filter(([key, value]) => this.#from.get(key) !== value)
    return this.#until.size === 0 && [...this.#lives.values()].every((life) => life === null) ? this.#ofOneKey([...this.#from], to) : undefined
  }

  #ofOneKey(from: ReadonlyArray<Said>, to: ReadonlyArray<Said>): Operation | undefined {
    const [[key, after] = []] = to
    if (key === undefined || after === undefined || to.length > 1 || from.length > 1) return undefined
    if (from.length === 0) return after === null ? undefined : { op: "put", key, value: after }
    return from[0]![0] === key ? { op: "cas", key, from: from[0]![1], to: after } as Operation : undefined
  }
}
