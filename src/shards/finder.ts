import type { Data } from "../kv/Map.ts"

/** Tables with fewer entries than this are scanned on every call instead of cached. */
const remembered = 100

/**
 * Finds the keys of tables that are meant. What a table shares with one that was looked through before isn't looked at again, so it takes
 * as long as there are changes.
 */
export const finder = (isMeant: (key: string) => boolean): (data: Data) => ReadonlyArray<string> => {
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
