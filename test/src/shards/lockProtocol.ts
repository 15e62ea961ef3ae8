/** The operations with which earlier versions ran a transaction of the lock protocol. Tests build old states from them. */
import { keysOf, livesOf } from "../../../src/kv/Map.ts"
import type { Said, Swap } from "../../../src/kv/Map.ts"
import { lockOf, lockText, recordOf } from "../../../src/shards/LegacyLocks.ts"
import type { Lock } from "../../../src/shards/LegacyLocks.ts"

/** The lock of each key of a swap's part. */
const locksOf = (id: string, home: string, part: Swap): ReadonlyArray<readonly [name: string, text: string]> => {
  const [to, lives] = [new Map(part.to), new Map(livesOf(part))]
  return keysOf(part).map((key) => {
    const [newValue, life] = [to.get(key), lives.get(key)]
    const lock: Lock = { id, home, to: newValue === undefined ? [] : [newValue] }
    return [lockOf(key), lockText(life === undefined ? lock : { ...lock, life })]
  })
}

/** Locks the keys of a swap's part in one shard, if they are free and have the values that it expects. */
export const LockKeys = (id: string, home: string, part: Swap): Swap => {
  const locks = locksOf(id, home, part)
  return { op: "swap", from: [...part.from, ...locks.map(([name]): Said => [name, null])], to: locks }
}

/** Commits the transaction, unless it was aborted. `part`: its part in its home shard. `keys`: all of its keys. */
export const Commit = (id: string, home: string, part: Swap, keys: ReadonlyArray<string>): Swap => {
  const locks = locksOf(id, home, part)
  return {
    op: "swap",
    from: [locks.find(([name]) => name === lockOf(home))!, ...part.from],
    to: [...part.to, ...locks.map(([name]): Said => [name, null]), [recordOf(id), JSON.stringify(keys.toSorted())]],
    ...part.lives === undefined ? {} : { lives: part.lives }
  }
}
