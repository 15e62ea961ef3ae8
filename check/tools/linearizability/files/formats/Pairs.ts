// Values of events that may be `[key value]`. Most such pairs differ, and are needed only in parts. So a pair with a
// simple key is kept as the numbers of its parts, under a negative number, and gets a text only when it needs one.
import { longer } from "../../history/arrays.ts"
import type { Json, Texts } from "../../history/Texts.ts"

/** In place of the number of a key: the value is no pair. */
export const NO_PAIR = -1

type Parts = readonly [key: number, value: number, isTriple: boolean]

export class Pairs {
  readonly #texts: Texts
  /** The pair with the number `~n` has its key at `n`, and its value at `n + 1`. */
  #parts: Int32Array = new Int32Array(1 << 8)
  #length = 0
  /** The parts of the lists that have texts. */
  readonly #parsed = new Map<number, Parts | undefined>()

  constructor(texts: Texts) {
    this.#texts = texts
  }

  /** The number of a value: that of its text, or a negative one. */
  of(value: Json): number {
    const texts = this.#texts
    if (!Array.isArray(value) || value.length !== 2 || typeof value[0] === "object") return texts.of(value)
    const at = this.#length
    if (at === this.#parts.length) this.#parts = longer(this.#parts, 2 * at)
    this.#parts[at] = texts.of(value[0] as Json)
    this.#parts[at + 1] = texts.of(value[1] as Json)
    this.#length += 2
    return ~at
  }

  /** The number of the text of the whole value. */
  whole(id: number): number {
    const texts = this.#texts
    return id >= 0 ? id : texts.of([texts.json(this.#parts[~id]!), texts.json(this.#parts[~id + 1]!)])
  }

  /** The number of the key's text, or `NO_PAIR`. A compare-and-set may write `[key from to]` for `[key [from to]]`. */
  key(op: string, id: number): number {
    if (id < 0) return this.#parts[~id]!
    const parts = this.#partsOf(id)
    return parts === undefined || (parts[2] && op !== "cas") ? NO_PAIR : parts[0]
  }

  /** The number of the text behind the key, where `key` has found one. */
  value(id: number): number {
    return id < 0 ? this.#parts[~id + 1]! : this.#partsOf(id)![1]
  }

  #partsOf(id: number): Parts | undefined {
    const texts = this.#texts
    if (!texts.isList(id)) return undefined
    if (!this.#parsed.has(id)) {
      const list = texts.json(id) as ReadonlyArray<Json>
      const rest = list.length === 2 ? list[1] : list.length === 3 ? list.slice(1) : undefined
      this.#parsed.set(id, rest === undefined ? undefined : [texts.of(list[0]!), texts.of(rest), list.length === 3])
    }
    return this.#parsed.get(id)
  }
}
