// Finds the writes whose order the reads do not determine.
import type { Conclusions } from "../graph/versionOrder.ts"
import type { Placement } from "../graph/Placement.ts"
import { WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** Of objects with several chains that have no place yet, the versions that begin these chains. */
export type UnorderedWrites = ReadonlyMap<number, ReadonlyArray<number>>

/** The unordered writes. With `snapshots`, the order matters even if none of the versions was read. */
export const unorderedWritesIn = (
  placement: Placement,
  { chains }: Conclusions,
  snapshots: boolean
): UnorderedWrites => {
  const { committed, history, isPassing, owners, versions } = placement
  const found = new Map<number, Array<number>>()
  const wasRead = new Set<number>()
  for (let i = 0; i < owners.length; i++) {
    const version = versions[i]!
    if (version === NONE || committed[owners[i]!] === 0) continue
    const key = history.keys.at(i)
    if (history.kinds.at(i) !== WRITE) {
      if (history.workload === "register" && placement.writers[version] !== NONE) wasRead.add(key)
    } else if (isPassing[i] === 0 && chains.before[version] === NONE) {
      const others = found.get(key)
      if (others === undefined) found.set(key, [version])
      else others.push(version)
    }
  }
  return new Map([...found].filter(([key, heads]) => heads.length > 1 && (snapshots || wasRead.has(key))))
}
