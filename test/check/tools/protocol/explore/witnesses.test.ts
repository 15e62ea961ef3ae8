import { expect, test } from "vitest"
import { each, explore, jsonOf, pageOf, textOf } from "../../../../../entries/protocol.ts"
import type { Protocol } from "../../../../../entries/protocol.ts"

type Counter = Protocol<{ n: number }>

const counter = (sometimes: NonNullable<Counter["sometimes"]>, most = 9): Counter => ({
  init: [{ n: 0 }],
  actions: { Add: each([1, 3], (s, k) => s.n + k <= most && { n: s.n + k }) },
  sometimes
})

test("each predicate of sometimes has a shortest witness, after the verdict", async () => {
  const finding = await explore(counter({ Zero: (s) => s.n === 0, Large: (s) => s.n >= 6 }))
  expect(textOf(finding).split("\n")).toEqual([
    expect.stringMatching(/^holds: Zero, Large /),
    "search: exhaustive, 96-bit hashes, chance of a collision about 6e-28",
    "witness: Zero is true in an initial state",
    "      n = 0",
    "witness: Large is true after 2 steps: Add(3), Add(3)",
    "      n = 6"
  ])
  expect(jsonOf(finding).behaviour).toEqual([])
  expect(jsonOf(finding).witnesses[1]).toEqual({
    property: "Large",
    behaviour: [
      { action: "Init", args: [], state: { n: 0 } },
      { action: "Add", args: [3], state: { n: 3 } },
      { action: "Add", args: [3], state: { n: 6 } }
    ]
  })
  expect(pageOf(finding)).toContain("witness: Large is true after 2 steps")
})

test("a witness accompanies an unreached predicate and a limit, but not a counterexample", async () => {
  const One = (s: { n: number }): boolean => s.n === 1
  const witnesses = [{ property: "One" }]
  expect(await explore(counter({ One, Ten: (s) => s.n === 10 }))).toMatchObject({ verdict: "violated", witnesses })
  expect(await explore(counter({ One }, 1000), { maxStates: 50 })).toMatchObject({ verdict: "undecided", witnesses })
  expect(await explore({ ...counter({ One }), always: { Small: (s) => s.n < 9 } })).not.toHaveProperty("witnesses")
})

test("the text of a long witness has its last steps", async () => {
  const finding = await explore(counter({ End: (s) => s.n === 300 }, 300))
  expect(textOf(finding)).toContain(`after 100 steps: …${", Add(3)".repeat(50)}\n`)
  expect(finding.witnesses![0]!.behaviour).toHaveLength(101)
})

test("under symmetry, each step of a witness starts in the state before it", async () => {
  const { witnesses } = await explore<{ done: Set<string> }>({
    init: [{ done: new Set() }],
    actions: { Do: each(["a", "b", "c"], (s, p) => !s.done.has(p) && { done: new Set(s.done).add(p) }) },
    sometimes: { All: (s) => s.done.size === 3 },
    symmetry: [["a", "b", "c"]]
  })
  const { behaviour } = witnesses![0]!
  expect(behaviour).toHaveLength(4)
  for (const [k, { state }] of behaviour.entries()) {
    expect(state).toEqual({ done: new Set(behaviour.slice(1, k + 1).flatMap(({ args }) => args)) })
  }
})
