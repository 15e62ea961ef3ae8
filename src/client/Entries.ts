/** A table as an immutable `ReadonlyMap`. Lookups use the table, and the first iteration sorts it by key. */
import * as Table from "../kv/Table.ts"

export class Entries implements ReadonlyMap<string, string> {
  readonly #table: Table.Table<string, string>
  #sorted: Map<string, string> | undefined

  constructor(table: Table.Table<string, string>) {
    this.#table = table
  }

  get size(): number {
    return this.#table.size
  }

  get(key: string): string | undefined {
    return typeof key === "string" ? Table.get(this.#table, key) : undefined
  }

  has(key: string): boolean {
    return this.get(key) !== undefined
  }

  entries(): MapIterator<[string, string]> {
    return this.#map().entries()
  }

  keys(): MapIterator<string> {
    return this.#map().keys()
  }

  values(): MapIterator<string> {
    return this.#map().values()
  }

  forEach(visit: (value: string, key: string, map: ReadonlyMap<string, string>) => void, thisArg?: unknown): void {
    for (const [key, value] of this) visit.call(thisArg, value, key, this)
  }

  [Symbol.iterator](): MapIterator<[string, string]> {
    return this.entries()
  }

  [Symbol.for("nodejs.util.inspect.custom")](): ReadonlyMap<string, string> {
    return new Map(this)
  }

  #map(): Map<string, string> {
    return this.#sorted ??= new Map(Table.entries(this.#table))
  }
}
