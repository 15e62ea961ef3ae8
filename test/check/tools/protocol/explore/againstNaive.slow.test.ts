// Goal: explore gives the verdicts of the definitions. Method: random protocols, a naive search, and brute force.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"

const variables = ["a", "b", "c", "d"]
const digit = fc.nat(2)
const variable = fc.constantFrom(...variables)
const state = fc.record({ a: digit, b: digit, c: digit, d: digit }, { noNullPrototype: true })
/** Which variable a rule reads second depends on the value of the first. */
const rule = fc.record({
  first: variable,
  second: fc.tuple(variable, variable, variable),
  not: digit,
  target: variable
})
const valueBy = ({ first, second }, s) => s[second[s[first]]]
const stepBy = (given) => (s, k) => valueBy(given, s) !== given.not && { [given.target]: (valueBy(given, s) + k) % 3 }
const isAt = (wanted) => (s) => variables.every((name) => s[name] === wanted[name])
const text = (s) => variables.map((name) => s[name]).join("")

test("counts, verdicts and the lengths of counterexamples are those of a naive search", async () => {
  const seen = new Set<string>()
  const kind = fc.constantFrom("always", "sometimes", "everyStep", "deadlock")
  const given = fc.tuple(
    fc.array(state, { minLength: 1, maxLength: 2 }),
    fc.array(rule, { minLength: 2, maxLength: 5 })
  )
  await fc.assert(
    fc.asyncProperty(given, state, state, kind, async ([init, rules], marked, excluded, kind) => {
      const within = (s) => !isAt(excluded)(s)
      fc.pre(init.some(within))
      const stepsFrom = (s) =>
        rules.flatMap((given, r) =>
          [0, 1].flatMap((k) => {
            const change = stepBy(given)(s, k)
            return change ? [{ action: `A${r}`, args: [k], state: { ...s, ...change } }] : []
          })
        )
      const found = new Map(init.map((s) => [text(s), { s, length: 1 }]))
      const stepHolds = (before, after) => before.a !== marked.a || before.b !== marked.b || after.c !== marked.c
      let generated = found.size
      let shortest = Infinity
      for (const { length, s } of found.values()) {
        if (kind === "always" && isAt(marked)(s)) shortest = Math.min(shortest, length)
        if (!within(s)) continue
        if (kind === "deadlock" && stepsFrom(s).length === 0) shortest = Math.min(shortest, length)
        for (const { state: to } of stepsFrom(s)) {
          generated++
          if (kind === "everyStep" && text(to) !== text(s) && !stepHolds(s, to))
            shortest = Math.min(shortest, length + 1)
          if (!found.has(text(to)))
            found.set(text(to), { s: to, length: length + 1 })
        }
      }
      const properties = {
        always: { P: (s) => !isAt(marked)(s) },
        sometimes: { P: isAt(marked) },
        everyStep: { P: stepHolds }
      }
      const { behaviour, counts, verdict } = await explore<any>(
        {
          init,
          actions: Object.fromEntries(rules.map((given, r) => [`A${r}`, each([0, 1], stepBy(given))])),
          within,
          ...(kind === "deadlock" ? {} : { [kind]: properties[kind] })
        },
        { deadlock: kind === "deadlock" }
      )
      seen.add(`${kind} ${verdict}`)
      const unreached = [...found.values()].every(({ s }) => within(s)) ? "violated" : "undecided"
      const isStill = init.filter(within).every((s) => stepsFrom(s).every(({ state: to }) => text(to) === text(s)))
      const pass = isStill ? "undecided" : "holds"
      expect(verdict).toBe(
        shortest < Infinity ? "violated" : kind === "sometimes" && !found.has(text(marked)) ? unreached : pass
      )
      expect(behaviour?.length ?? Infinity).toBe(shortest)
      if (behaviour === undefined) {
        expect(counts).toEqual({
          states: [...found.values()].filter(({ s }) => within(s)).length,
          generated
        })
      }
      behaviour?.forEach((step, k) => {
        expect(k === 0 ? init : stepsFrom(behaviour[k - 1]!.state)).toContainEqual(k === 0 ? step.state : step)
      })
    }),
    { seed: 36, numRuns: 200 }
  )
  expect(seen.size).toBe(10)
})

const size = 5
const node = fc.nat(size - 1)
const process = fc.constantFrom(undefined, 1, 2, 3)
const edge = fc.record({ from: node, to: node, weak: process, strong: fc.constantFrom(undefined, undefined, 1, 2) })
const subset = fc.subarray([0, 1, 2, 3, 4])

const closure = (start: number, edges): Set<number> => {
  const reached = new Set([start])
  for (const at of reached) for (const { from, to } of edges) if (from === at) reached.add(to)
  return reached
}

/** The definition of fairness, for a behaviour that visits exactly these nodes and edges infinitely often. */
const isFair = (nodes: ReadonlyArray<number>, taken, edges): boolean =>
  [["weak", "every"], ["strong", "some"]].every(([kind, quantifier]) =>
    [1, 2, 3].every((p) =>
      taken.some((step) => step[kind] === p)
      || !nodes[quantifier]((at) => edges.some((step) => step.from === at && step[kind] === p))
    )
  )

test("leadsTo agrees with brute force over all sets of edges, and its lasso is a fair counterexample", async () => {
  const seen = { holds: 0, stutters: 0, cycles: 0 }
  const graph = fc.array(edge, { minLength: 6, maxLength: 10 })
  await fc.assert(
    fc.asyncProperty(graph, subset, fc.uniqueArray(node, { maxLength: 2 }), async (all, trigger, goal) => {
      const edges = all.filter(({ from, to }) => from !== to)
      const avoiding = edges.filter(({ from, to }) => !goal.includes(from) && !goal.includes(to))
      const starts = [...closure(0, edges)].filter((at) => trigger.includes(at) && !goal.includes(at))
      const waiting = [...new Set(starts.flatMap((at) => [...closure(at, avoiding)]))]
      let violated = waiting.some((at) => isFair([at], [], edges))
      for (let bits = 1; bits < 1 << avoiding.length && !violated; bits++) {
        const taken = avoiding.filter((_, k) => bits >> k & 1)
        const nodes = [...new Set(taken.flatMap(({ from, to }) => [from, to]))]
        violated = waiting.includes(nodes[0]!) && isFair(nodes, taken, edges)
          && nodes.every((at) => closure(at, taken).size === nodes.length)
      }
      const { behaviour, loop, verdict } = await explore<any>({
        init: [{ at: 0 }],
        actions: { Go: each(all.keys(), (s: any, k) => s.at === all[k]!.from && { at: all[k]!.to }) },
        leadsTo: { P: [(s) => trigger.includes(s.at), (s) => goal.includes(s.at)] },
        fair: (_, k: number) => all[k]!.weak,
        stronglyFair: (_, k: number) => all[k]!.strong
      })
      expect(verdict).toBe(violated ? "violated" : edges.some(({ from }) => from === 0) ? "holds" : "undecided")
      if (!violated) return void (seen.holds += Number(waiting.length > 0))
      const path = behaviour!.map(({ state }: any) => state.at)
      const steps = behaviour!.map(({ args }) => all[args[0] as number])
      expect(steps.slice(1).map(({ from, to }) => [from, to])).toEqual(path.slice(1).map((at, k) => [path[k], at]))
      const stutters = loop === path.length - 1
      seen[stutters ? "stutters" : "cycles"]++
      if (!stutters) expect(path[loop! - 1]).toBe(path.at(-1))
      expect(isFair(path.slice(loop), stutters ? [] : steps.slice(loop), edges)).toBe(true)
      const lastGoal = path.findLastIndex((at) => goal.includes(at))
      expect(lastGoal < loop! && path.slice(lastGoal + 1).some((at) => trigger.includes(at))).toBe(true)
    }),
    { seed: 36, numRuns: 1000 }
  )
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(20)
})

test("strong fairness leaves a cycle that avoids the states in which the process is enabled", async () => {
  const go = (from, to) => (s) => s.at === from && { at: to }
  const withSteps = (more: object) =>
    explore<any>({
      init: [{ at: 0 }],
      actions: { There: go(0, 1), Back: go(1, 0), Exit: go(0, 9), ...more },
      leadsTo: { Exits: [() => true, (s) => s.at === 9] },
      fair: () => "any",
      stronglyFair: (action) => action === "Exit"
    })
  expect((await withSteps({})).verdict).toBe("holds")
  const { behaviour, loop } = await withSteps({ Aside: go(1, 2), Return: go(2, 1) })
  expect(behaviour!.slice(loop).map(({ action }) => action)).toEqual(["Aside", "Return"])
})
