// Compares a database's start and commit timestamps with the reads and writes. Isolation levels are defined by what
// clients observe, so timestamps never decide a verdict: they propose an order, and a mismatch gets a note.
import { grouped } from "../../pages/text.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ, WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** The note on timestamps that do not describe snapshots, or `undefined`. Equal timestamps may be in either order. */
export const timestampNote = (placement: Placement): string | undefined => {
  const { committed, history, isPassing, previous, versions } = placement
  if (history.timestamps === undefined) return undefined
  const { commits, starts } = history.timestamps
  const lastWriter = lastWriters(placement, commits)
  const line = (t: number): string => `line ${history.lines.at(t)}`

  const mismatchAt = (t: number, i: number, start: number): string | undefined => {
    const key = history.keys.at(i)
    if (history.kinds.at(i) === WRITE) {
      const other = isPassing[i] === 1 ? NONE : lastWriter(key, commits[t]!)
      if (other === NONE || commits[other]! <= start) return undefined
      return `writes ${history.keyName(key)}, as does ${line(other)}, which commits between its start and its commit`
    }
    if (previous[i] !== NONE || versions[i] === NONE) return undefined
    const maker = makerOf(placement, versions[i]!)
    const made = maker === NONE ? -Infinity : commits[maker]!
    if (made > start) return `reads ${history.keyName(key)} from ${line(maker)}, which commits after its start`
    const missed = lastWriter(key, start)
    if (made === NONE || missed === NONE || missed === t || commits[missed]! <= made) return undefined
    return `reads ${history.keyName(key)} without the write of ${line(missed)}, which commits before its start`
  }

  const mismatchOf = (t: number): string | undefined => {
    const start = starts[t] === NONE ? commits[t]! : starts[t]!
    if (committed[t] === 0 || start === NONE) return undefined
    if (commits[t] !== NONE && commits[t]! < start) return "commits before it starts"
    for (let i = history.starts.at(t); i < history.endOf(t); i++) {
      const mismatch = mismatchAt(t, i, start)
      if (mismatch !== undefined) return mismatch
    }
    return undefined
  }

  const wrong = Array.from(committed.keys()).filter((t) => mismatchOf(t) !== undefined)
  const [first] = wrong
  if (first === undefined) return undefined
  const count = wrong.length === 1 ? "1 transaction" : `${grouped(wrong.length)} transactions`
  const example = `${line(first)} ${mismatchOf(first)}`
  return `the timestamps of ${count} describe no snapshot (${example}); the verdict does not rest on timestamps`
}

/** A lookup of the last transaction that commits a write to a key before a timestamp, or NONE. */
const lastWriters = (placement: Placement, commits: Int32Array): (key: number, timestamp: number) => number => {
  const { committed, history, isPassing, owners } = placement
  const writers = Array.from({ length: history.keyCount }, (): Array<number> => [])
  for (const [i, t] of owners.entries()) {
    if (history.kinds.at(i) === READ || isPassing[i] === 1 || committed[t] === 0 || commits[t] === NONE) continue
    writers[history.keys.at(i)]!.push(t)
  }
  for (const row of writers) row.sort((a, b) => commits[a]! - commits[b]!)
  return (key, timestamp) => {
    const row = writers[key]!
    let [low, high] = [0, row.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (commits[row[middle]!]! < timestamp) low = middle + 1
      else high = middle
    }
    return row[low - 1] ?? NONE
  }
}
