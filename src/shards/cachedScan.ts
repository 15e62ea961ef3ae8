/** An incremental search for keys in a table, with results cached per subtree. */
import type { Data } from "../kv/Map.ts"

/** Subtrees with fewer entries than this are not cached. */
const remembered = 100

/**
 * Returns a function that finds the matching keys of a table. Subtrees shared with an earlier table are not scanned
 * again, so the cost is proportional to the number of changes.
 */
export const cachedScan = (isMeant: (key: string) => boolean): (data: Data) => ReadonlyArray<string> => {
  const found = new WeakMap<Data, ReadonlyArray<string>>()
  const none: ReadonlyArray<string> = []
  const find = (data: Data): ReadonlyArray<string> => {
    if ("key" in data) return isMeant(data.key) ? [data.key] : none
    const known = found.get(data)
    if (known !== undefined) return known
    const keys = data.nodes.flatMap(find)
    if (data.size >= remembered) found.set(data, keys)
    return keys
  }
  return find
}
