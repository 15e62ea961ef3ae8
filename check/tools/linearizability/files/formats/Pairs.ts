// Takes values `[key value]` apart, each once, by their numbers in a history's texts.
import type { Json, Texts } from "../../history/Texts.ts"

/** In place of a number: the value is no pair. */
export const NO_PAIR = -1
const NOT_SEEN = -2

/** The parts of the values that the texts have at its construction. */
export class Pairs {
  readonly #texts: Texts
  readonly #keys: Int32Array
  readonly #values: Int32Array
  /** The values that are `[key from to]`, which a compare-and-set may write for `[key [from to]]`. */
  readonly #triples = new Set<number>()

  constructor(texts: Texts) {
    this.#texts = texts
    this.#keys = new Int32Array(texts.length).fill(NOT_SEEN)
    this.#values = new Int32Array(texts.length)
  }

  /** The number of the key in a value of this operation, or `NO_PAIR`. */
  key(op: string, id: number): number {
    if (this.#keys[id] === NOT_SEEN) this.#split(id)
    return op !== "cas" && this.#triples.size > 0 && this.#triples.has(id) ? NO_PAIR : this.#keys[id]!
  }

  /** The number of the value behind the key that `key` has found. */
  value(id: number): number {
    return this.#values[id]!
  }

  #split(id: number): void {
    const texts = this.#texts
    const parts = texts.isList(id) ? texts.integerPair(id) ?? this.#parsed(id) : undefined
    this.#keys[id] = parts?.[0] ?? NO_PAIR
    this.#values[id] = parts?.[1] ?? NO_PAIR
  }

  #parsed(id: number): readonly [number, number] | undefined {
    const texts = this.#texts
    const list = texts.json(id) as ReadonlyArray<Json>
    if (list.length === 2) return [texts.of(list[0]!), texts.of(list[1]!)]
    if (list.length !== 3) return undefined
    this.#triples.add(id)
    return [texts.of(list[0]!), texts.of(list.slice(1))]
  }
}
