/** What servers send each other for Redis's WATCH (src/kv/WatchedKeys.ts). */
import type { Operation } from "../kv/Map.ts"
import type { ConditionalSwap, Sighting } from "../kv/WatchedKeys.ts"

/** The value that a read in the mode `track ID` returns for a key. */
export const sightingText = ({ end, version }: Sighting): string => `${version} ${end ?? ""}`

export const sightingFrom = (key: string, text: string): Sighting => {
  const [version, end] = text.split(" ") as [string, string]
  return { key, version, end: end === "" ? null : Number(end) }
}

/** The versions that the watched keys of an operation must still have. */
export const versionsOf = (operation: Operation): ConditionalSwap["versions"] =>
  (operation as Partial<ConditionalSwap>).versions ?? []
