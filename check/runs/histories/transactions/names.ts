/** What the name of an anomaly claims, in terms of the levels that brute force decides. */
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import type { Level } from "../../../tools/transactions/history/levels.ts"
import type { Transaction } from "../../../tools/transactions/input/Transaction.ts"

/** An isolation that forbids each name. An `internal` read may break read committed too. */
const isolations: Readonly<Record<string, Level>> = {
  // Read uncommitted ignores the writes of unknown outcome, which a G0 may contain.
  G0: "read-committed",
  G1a: "read-committed",
  G1b: "read-committed",
  G1c: "read-committed",
  "thin-air-read": "read-committed",
  "duplicate-elements": "read-committed",
  "incompatible-order": "read-committed",
  "future-read": "read-committed",
  "non-monotonic-read": "monotonic-atomic-view",
  internal: "read-atomic",
  "fractured-read": "read-atomic",
  "causality-violation": "causal-cerone",
  "lost-update": "snapshot-isolation",
  "G-single": "snapshot-isolation",
  "G-nonadjacent": "snapshot-isolation",
  "G2-item": "serializable"
}

/** A level that no history with this anomaly satisfies. */
export const levelAgainst = (name: string): Level => {
  const [, kind, time] = /^(.*?)(-process|-realtime)?$/.exec(name)!
  const isolation = isolations[kind!]
  if (isolation === undefined) throw new Error(`no anomaly is called ${name}`)
  return `${time === undefined ? "" : time === "-process" ? "strong-session-" : "strong-"}${isolation}` as Level
}

/** Is this the anomaly of a level between read committed and snapshot isolation? */
export const isMissedWrite = (name: string): boolean =>
  /^(?:non-monotonic-read|fractured-read|causality-violation)/.test(name)

type Edge = readonly [from: Transaction, to: Transaction]

/** More orders of writes are not tried. */
const MOST_ORDERS = 600

/**
 * No level forbids just G-single. The name is true if every order of the writes has a cycle with at most one
 * antidependency (Adya 1999). This says whether some order has none; it is false for a history that is too large, or
 * has unknown outcomes. Values must be unique, and read committed must hold.
 */
export const avoidsSingle = (transactions: ReadonlyArray<Transaction>): boolean => {
  if (transactions.some((x) => x.return === null)) return false
  const committed = transactions.filter((x) => x.aborted !== true)
  const keys = [...new Set(committed.flatMap((x) => x.operations.map(([, key]) => key)))]
  const choices = keys.map((key) => {
    const writers = committed.filter((x) => writesOf(x, key).length > 0)
    return permutations(writers).map((order) => edgesOf(committed, key, order)).filter((edges) => edges !== undefined)
  })
  if (choices.reduce((product, { length }) => product * length, 1) > MOST_ORDERS) return false
  const avoids = (n: number, flows: ReadonlyArray<Edge>, misses: ReadonlyArray<Edge>): boolean => {
    if ([...flows, ...misses].some(([from, to]) => reaches(flows, to, from))) return false
    return choices[n]?.some((edges) => avoids(n + 1, [...flows, ...edges.flows], [...misses, ...edges.misses])) ?? true
  }
  return avoids(0, [], [])
}

const writesOf = ({ operations }: Transaction, key: Json): ReadonlyArray<Json> =>
  operations.flatMap(([name, k, value]) => (name !== "r" && k === key ? [value] : []))

/** The dependencies and antidependencies on one key, unless a list shows another order of its writers. */
const edgesOf = (committed: ReadonlyArray<Transaction>, key: Json, order: ReadonlyArray<Transaction>) => {
  const flows = order.slice(1).map((x, n): Edge => [order[n]!, x])
  const misses: Array<Edge> = []
  const elements = order.flatMap((x) => writesOf(x, key))
  for (const x of committed) {
    for (const [name, k, value] of x.operations) {
      if (name !== "r" || k !== key) continue
      if (Array.isArray(value) && value.some((element, n) => element !== elements[n])) return undefined
      const at = order.findIndex((y) => writesOf(y, key).includes(Array.isArray(value) ? value.at(-1) : value))
      if (order[at] === x) continue
      if (at >= 0) flows.push([order[at]!, x])
      if (at + 1 < order.length && order[at + 1] !== x) misses.push([x, order[at + 1]!])
    }
  }
  return { flows, misses }
}

const reaches = (edges: ReadonlyArray<Edge>, start: Transaction, goal: Transaction): boolean => {
  const reached = new Set([start])
  for (const x of reached) for (const [from, to] of edges) if (from === x) reached.add(to)
  return reached.has(goal)
}

const permutations = <A>(items: ReadonlyArray<A>): ReadonlyArray<ReadonlyArray<A>> =>
  items.length === 0 ? [[]] : items.flatMap((item, n) => permutations(items.toSpliced(n, 1)).map((p) => [item, ...p]))
