/** The comparison of two tables in steps. Its progress is a value, from which any number of watchers can go on. */
import type { Data } from "../../kv/Map.ts"
import * as Table from "../../kv/Table.ts"
import { sliceCost } from "./Worker.ts"

/** The pairs of subtrees that remain to be compared, as a stack. */
export interface Comparison {
  readonly from: Data
  readonly to: Data
  readonly next?: Comparison | undefined
}

/**
 * Receives an entry that the tables do not share, and returns its cost. An `undefined` value only says that the other
 * table has no such key at that depth.
 */
export type Visitor = (key: string, before: string | undefined, after: string | undefined) => number

const none: Data = Table.empty

/** Pushes the pairs of children that differ. An entry that faces a branch is visited by itself. */
const expand = ({ from, next, to }: Comparison): Comparison | undefined => {
  let stack = next
  const push = (a: Data, b: Data): void => {
    if (a !== b) stack = { from: a, to: b, next: stack }
  }
  if ("key" in from || "key" in to || from.ways === 0 || to.ways === 0) {
    for (const node of "key" in from ? [from] : from.nodes) push(node, none)
    for (const node of "key" in to ? [to] : to.nodes) push(none, node)
    return stack
  }
  for (let ways = from.ways | to.ways, a = 0, b = 0; ways !== 0; ways &= ways - 1) {
    const way = ways & -ways
    push((from.ways & way) === 0 ? none : from.nodes[a++]!, (to.ways & way) === 0 ? none : to.nodes[b++]!)
  }
  return stack
}

/** Visits the entries of a pair that needs no expansion, and returns the cost. */
const visitPair = ({ from, to }: Comparison, visit: Visitor): number | undefined => {
  if (from === to) return 0
  if (!("key" in from)) return "key" in to && from.size === 0 ? visit(to.key, undefined, to.value) : undefined
  if (to.size === 0) return visit(from.key, from.value, undefined)
  return "key" in to && to.key === from.key ? visit(to.key, from.value, to.value) : undefined
}

export interface Progress {
  /** `undefined` once the comparison is complete. */
  readonly rest: Comparison | undefined
  /** The number of pairs that were compared. The order of the pairs depends on the two tables only. */
  readonly pairs: number
  readonly cost: number
}

/** Does one step of a task. */
export const advance = (comparison: Comparison, visit: Visitor, maxPairs: number = Infinity): Progress => {
  let rest: Comparison | undefined = comparison
  let [pairs, cost] = [0, 0]
  for (; rest !== undefined && cost < sliceCost && pairs < maxPairs; pairs++) {
    const visited = visitPair(rest, visit)
    cost += 1 + (visited ?? 0)
    rest = visited === undefined ? expand(rest) : rest.next
  }
  return { rest, pairs, cost }
}
