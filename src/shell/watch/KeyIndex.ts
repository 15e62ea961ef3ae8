/**
 * Finds the keys of a prefix in a hash table. The index cuts the table into segments, and keeps the keys of each
 * sorted. It is only a cache: a search first updates each segment to the table that it was given.
 */
import type { Data } from "../../kv/Map.ts"
import * as Table from "../../kv/Table.ts"
import { inSteps } from "./Worker.ts"
import type { Task } from "./Worker.ts"

/** Subtrees of a table that have the same parent. */
type Siblings = ReadonlyArray<Data>

/** A segment with more entries is split. Its halves are joined again at half of that size. */
const segmentSize = 8192

/** With more matches or prefixes than this, a scan of the segment is about as cheap as a search. */
const maxMatches = segmentSize / 32

/** An insertion into a long array costs 20 µs, so a segment collects this many changes, and merges them at once. */
const maxToggles = 64

/** An overwrite puts a new copy of its key into the table. The index keeps the old copy up to this length. */
const maxCopyLength = 32

/** The cost of a binary search, or of sorting one key. */
const searchCost = 4

const sizeOf = (nodes: Siblings): number => nodes.reduce((size, node) => size + node.size, 0)

const collect = (node: Data, keys: Array<string>): void => {
  if ("key" in node) keys.push(node.key)
  else for (const child of node.nodes) collect(child, keys)
}

/** Collects each key that only one side has. A key that both sides have is collected twice or not at all. */
const compare = (from: Siblings, to: Siblings, keys: Array<string>): void => {
  if (from.length !== to.length) {
    for (const node of from) if (!to.includes(node)) collect(node, keys)
    for (const node of to) if (!from.includes(node)) collect(node, keys)
    return
  }
  for (let n = 0; n < from.length; n++) {
    const a = from[n]!
    const b = to[n]!
    if (a === b) continue
    if (!("key" in a && "key" in b)) compare("key" in a ? [a] : a.nodes, "key" in b ? [b] : b.nodes, keys)
    else if (b.key.length > maxCopyLength || a.key !== b.key) keys.push(a.key, b.key)
  }
}

/** The first position whose key is not less than `key`. */
const search = (sorted: ReadonlyArray<string>, key: string): number => {
  let low = 0
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1
    if (sorted[middle]! < key) low = middle + 1
    else high = middle
  }
  return low
}

/** The sorted keys after each toggle has added its key, or has removed it if it was there. */
const toggled = (sorted: ReadonlyArray<string>, toggles: ReadonlyArray<string>): ReadonlyArray<string> => {
  const runs: Array<ReadonlyArray<string> | string> = []
  let start = 0
  for (const key of toggles.toSorted()) {
    if (runs.at(-1) === key) {
      runs.pop()
      continue
    }
    const end = Math.max(start, search(sorted, key))
    runs.push(sorted.slice(start, end))
    start = sorted[end] === key ? end + 1 : end
    if (start === end) runs.push(key)
  }
  return Array<string>().concat(...runs, sorted.slice(start))
}

class Segment {
  /** A segment with halves has no keys of its own. */
  halves: readonly [Segment, Segment] | undefined
  #nodes: Siblings = []
  #sorted: ReadonlyArray<string> = []
  /** The keys that were added or removed since `#sorted`. */
  #toggles: Array<string> = []

  split(): readonly [Segment, Segment] {
    if (this.halves === undefined) [this.#nodes, this.#sorted, this.#toggles] = [[], [], []]
    return this.halves ??= [new Segment(), new Segment()]
  }

  /** Returns the cost. */
  update(nodes: Siblings): number {
    const [toggles, isNew] = [this.#toggles, this.#nodes.length === 0]
    compare(this.#nodes, nodes, toggles)
    this.#nodes = nodes
    if (toggles.length <= Math.min(maxToggles, this.#sorted.length / 8)) return searchCost
    this.#sorted = isNew ? toggles.toSorted() : toggled(this.#sorted, toggles)
    this.#toggles = []
    return searchCost * toggles.length
  }

  /** The keys of the prefixes, among them recently removed ones; `undefined` if they are many. */
  candidates(prefixes: ReadonlyArray<string>): Set<string> | undefined {
    const found = new Set<string>()
    for (const prefix of prefixes) {
      for (const key of this.#toggles) if (key.startsWith(prefix)) found.add(key)
      for (let at = search(this.#sorted, prefix); this.#sorted[at]?.startsWith(prefix) === true; at++)
        if (found.add(this.#sorted[at]!).size > maxMatches) return undefined
    }
    return found
  }
}

const entriesOf = (data: Data, keys: Iterable<string>): ReadonlyArray<Data> =>
  [...keys].flatMap((key) => {
    const value = Table.get(data, key)
    return value === undefined ? [] : Table.set(Table.empty, key, value)
  })

export class KeyIndex {
  readonly #root = new Segment()
  /** The table of the latest `update`, unless a search has used another since. */
  #data: Data | undefined;

  /** Prepares for searches in this table and its successors, and lets go of earlier tables. */
  *update(data: Data): Task {
    if (data === this.#data) return
    this.#data = data
    for (const [segment, nodes] of this.#segments(data)) yield segment.update(nodes)
  }

  /** A part of the table that has all keys of the prefixes, and possibly others. It serves walks, but no lookup. */
  *select(data: Data, prefixes: ReadonlyArray<string>): Task<Data> {
    if (prefixes.length > maxMatches || prefixes.includes("")) return data
    const parts: Array<Data> = []
    yield* inSteps(this.#segments(data), ([segment, nodes]) => {
      if (data !== this.#data) this.#data = undefined
      const cost = segment.update(nodes)
      const keys = segment.candidates(prefixes)
      const found = keys === undefined ? nodes : entriesOf(data, keys)
      if (found.length > 0) parts.push(branchOf(found))
      return cost + searchCost * (prefixes.length + (keys?.size ?? maxMatches))
    })
    return parts.length === 0 ? Table.empty : branchOf(parts)
  }

  /** Cuts the table into segments, at the same places as its predecessor if the sizes allow that. */
  *#segments(data: Data): Generator<readonly [Segment, Siblings]> {
    const stack: Array<readonly [Segment, Siblings]> = [[this.#root, [data]]]
    for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
      const [segment, nodes] = next
      if (sizeOf(nodes) <= (segment.halves === undefined ? segmentSize : segmentSize / 2)) {
        segment.halves = undefined
        yield next
      } else if (nodes.length === 1 && "nodes" in nodes[0]!) stack.push([segment, nodes[0].nodes])
      else {
        const [first, second] = segment.split()
        stack.push([first, nodes.slice(0, nodes.length >> 1)], [second, nodes.slice(nodes.length >> 1)])
      }
    }
  }
}

const branchOf = (nodes: ReadonlyArray<Data>): Data => ({ size: sizeOf(nodes), least: 0, ways: 0, nodes })

/** The nodes that a result of `select` holds beside its table, at most. */
export const madeEntries = (selection: Data): number =>
  "key" in selection ? 0 : selection.nodes.reduce((sum, part) => sum + ("key" in part ? 1 : part.nodes.length), 0)
