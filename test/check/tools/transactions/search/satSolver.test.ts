// Goal: the SAT solver and the incremental topological order are correct. Method: random clauses and random graphs,
// small enough for brute force.
import { expect, test } from "vitest"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import { contraryOf, satisfy } from "../../../../../check/tools/transactions/search/satSolver.ts"
import type { Literal } from "../../../../../check/tools/transactions/search/satSolver.ts"
import { TopologicalOrder } from "../../../../../check/tools/transactions/search/TopologicalOrder.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"

const assignments = (variables: number) =>
  Array.from(
    { length: 2 ** variables },
    (_, bits) => (literal: Literal) => ((bits >> (literal >> 1)) & 1) === (literal & 1)
  )

/** Clauses as what may not hold together: known only when it is assumed. */
const isSatisfiable = (variables: number, wrong: ReadonlyArray<ReadonlyArray<Literal>>): boolean => {
  const held: Array<Literal> = []
  const result = satisfy({
    assume: (literal) => {
      const together = wrong.find((some) =>
        some.includes(literal) && some.every((one) => one === literal || held.includes(one))
      )
      if (together === undefined) held.push(literal)
      return together && { literals: together }
    },
    keep: (count) => held.splice(count),
    next: () =>
      Array.from({ length: variables }, (_, v) => 2 * v).find((literal) =>
        !held.includes(literal) && !held.includes(contraryOf(literal))
      )
  }, new Deadline(Infinity))
  if (typeof result === "string") return result === "ok"
  // The core alone has no solution.
  expect(assignments(variables).some((holds) => result.every(({ literals }) => !literals.every(holds)))).toBe(false)
  return false
}

test("the solver finds an assignment exactly if the clauses are satisfiable", () => {
  const random = new Random(1)
  const found = { yes: 0, no: 0 }
  for (let n = 0; n < 500; n++) {
    const variables = 3 + random.below(5)
    const wrong = Array.from(
      { length: 5 * variables },
      () => [...new Set([random.below(2 * variables), random.below(2 * variables), random.below(2 * variables)])]
    )
    const can = assignments(variables).some((holds) => wrong.every((some) => !some.every(holds)))
    expect(isSatisfiable(variables, wrong)).toBe(can)
    found[can ? "yes" : "no"]++
  }
  expect(Math.min(found.yes, found.no)).toBeGreaterThan(50)
})

test("the topological order keeps all edges forward, and refuses exactly those that close a cycle", () => {
  const random = new Random(2)
  const size = 12
  const order = new TopologicalOrder({
    size,
    starts: new Int32Array(size + 1),
    targets: new Int32Array(),
    labels: new Uint8Array()
  }, Int32Array.from({ length: size }, (_, node) => node))
  let edges: Array<readonly [number, number]> = []
  let refused = 0
  const reaches = (from: number, to: number): boolean =>
    from === to || edges.some(([a, b]) => a === from && reaches(b, to))
  for (let n = 0; n < 2_000; n++) {
    if (random.percent(10)) {
      edges = edges.slice(0, random.below(edges.length + 1))
      order.truncate(edges.length)
    }
    const [from, to] = [random.below(size), random.below(size)]
    const isCircle = reaches(to, from)
    const reasons = order.add(from, to, edges.length, () => undefined)?.reasons
    expect(reasons !== undefined).toBe(isCircle)
    if (reasons === undefined) edges.push([from, to])
    else {
      refused++
      // They are a way back.
      const way = reasons.map((reason) => edges[reason]!)
      let at = to
      for (let step = 0; step < way.length; step++) at = way.find(([a]) => a === at)![1]
      expect(at).toBe(from)
    }
    expect(edges.every(([a, b]) => order.places[a]! < order.places[b]!)).toBe(true)
  }
  expect(refused).toBeGreaterThan(100)
})
