/** An incremental search for keys in a table, with results cached per subtree. */
import type { Data } from "../kv/Map.ts"

/** Subtrees with fewer entries than this are not cached. */
const minCachedSize = 100

/**
 * Returns a function that finds the matching keys of a table. Subtrees shared with an earlier table are not scanned
 * again, so the cost is proportional to the number of changes.
 */
export const cachedScan = (matches: (key: string) => boolean): (data: Data) => ReadonlyArray<string> => {
  const cache = new WeakMap<Data, ReadonlyArray<string>>()
  const none: ReadonlyArray<string> = []
  const find = (data: Data): ReadonlyArray<string> => {
    if ("key" in data) return matches(data.key) ? [data.key] : none
    const cached = cache.get(data)
    if (cached !== undefined) return cached
    const keys = data.nodes.flatMap(find)
    if (data.size >= minCachedSize) cache.set(data, keys)
    return keys
  }
  return find
}
