/** Sets of items by prefix. A key finds its prefixes with one lookup for each length that a prefix has. */
export class PrefixIndex<A> {
  readonly #byLength = new Map<number, Map<string, Set<A>>>()
  size = 0

  /** The number of lookups for one key, at most. */
  get lookups(): number {
    return this.#byLength.size
  }

  get prefixes(): ReadonlyArray<string> {
    return [...this.#byLength.values()].flatMap((prefixes) => [...prefixes.keys()])
  }

  get(prefix: string): ReadonlySet<A> | undefined {
    return this.#byLength.get(prefix.length)?.get(prefix)
  }

  add(prefix: string, item: A): void {
    const prefixes = this.#byLength.getOrInsertComputed(prefix.length, () => new Map())
    prefixes.getOrInsertComputed(prefix, () => new Set()).add(item)
    this.size++
  }

  delete(prefix: string, item: A): void {
    const prefixes = this.#byLength.get(prefix.length)
    const items = prefixes?.get(prefix)
    if (items?.delete(item) !== true) return
    this.size--
    if (items.size === 0) prefixes!.delete(prefix)
    if (prefixes!.size === 0) this.#byLength.delete(prefix.length)
  }

  /** The prefixes of the key that have items. */
  prefixesOf(key: string): ReadonlyArray<string> {
    const found: Array<string> = []
    for (const [length, prefixes] of this.#byLength) {
      if (length > key.length) continue
      const prefix = key.slice(0, length)
      if (prefixes.has(prefix)) found.push(prefix)
    }
    return found
  }

  *[Symbol.iterator](): Generator<A> {
    for (const prefixes of this.#byLength.values()) for (const items of prefixes.values()) yield* items
  }
}
