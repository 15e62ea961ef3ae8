// Goal: each format of a finding shows the whole behaviour, and keeps the user's text as text.
import { describe, expect, it } from "vitest"
import { indented } from "../../../../../check/tools/protocol/finding/indented.ts"
import { itfTrace, jsonOf, pageOf, textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { show } from "../../../../../check/tools/protocol/values/index.ts"

const behaviourOf = (states) =>
  states.map((state, k) => ({ action: k === 0 ? "Init" : "Step", args: k === 0 ? [] : [k], state }))
const findingOf = (states, more = {}) => ({
  verdict: "violated",
  title: "Safe is false",
  counts: {},
  behaviour: behaviourOf(states),
  ...more
})

const lasso = findingOf(
  [{ log: [], seen: new Set() }, { log: ["a"], seen: new Set() }, { log: ["a"], seen: new Set([1]) }],
  { counts: { states: 1200, edges: 1 }, loop: 1, detail: ["false here: M.tla:3"], notes: ["symmetry is assumed"] }
)
const wide = (n) => ({ n, padding: Array.from({ length: 60 }, (_, k) => `item ${k}`) })
const hostile = "<img src=x onerror=alert(1)>\u001b[2J"
const hostileFinding = (state) => ({
  verdict: "violated",
  title: hostile,
  counts: { [hostile]: 2 },
  detail: [hostile],
  notes: [hostile],
  behaviour: [1, 2].map((n) => ({ action: hostile, args: [hostile], state: { ...state, [hostile]: hostile + n } }))
})

describe("text", () => {
  it("has the verdict, each step's changes, the loop, the detail and the notes", () => {
    expect(textOf(lasso).split("\n")).toEqual([
      "violated: Safe is false (1,200 states, 1 edge)",
      "  0 Init",
      "      log = []",
      "      seen = Set{}",
      "  1 Step(1)",
      '      log[1]: added "a"',
      "  2 Step(2)",
      "      seen: added 1",
      "    the behaviour returns to state 1, and repeats forever",
      "false here: M.tla:3",
      "note: symmetry is assumed"
    ])
  })

  it("counts items from 0 if the finding does", () =>
    expect(textOf({ ...lasso, firstIndex: 0 })).toContain('log[0]: added "a"'))

  it("says which steps it leaves out, and shows the whole state after them", () => {
    const text = textOf(findingOf(Array.from({ length: 200 }, (_, n) => ({ n, fixed: 7 }))))
    expect(text).toContain("steps 1 to 149 are not shown\n150 Step(150)\n      fixed = 7\n      n = 150\n151 Step(151)")
    expect(text).toMatch(/n: 198 -> 199$/)
  })

  it("has no control characters", () => {
    expect(textOf(hostileFinding({}))).toContain("\\u001b[2J")
    expect(textOf(hostileFinding({}))).not.toContain("\u001b")
  })
})

describe("JSON", () => {
  const decoders = {
    "#set": (items) => new Set(items),
    "#map": (pairs) => new Map(pairs),
    "#object": Object.fromEntries,
    "#bigint": BigInt,
    "#number": Number
  }
  const decode = (_, value) => decoders[Object.keys(value ?? {})[0]]?.(Object.values(value)[0]) ?? value

  it("loses no value", () => {
    const state = {
      sets: new Set([new Set([1]), [1], { a: null }]),
      map: new Map([[[1, 2], new Map()], [1, "number"], ["1", "string"]]),
      lookalike: { "#set": [1] },
      others: [2n ** 70n, -Infinity, 0.5, true, {}, []]
    }
    const behaviour = [{ action: "Init", args: [new Set(["a"])], state }]
    expect(JSON.parse(JSON.stringify(jsonOf({ ...lasso, behaviour })), decode).behaviour).toStrictEqual(behaviour)
  })

  it("always has every field", () => {
    expect(jsonOf({ verdict: "holds", title: "equal", counts: { states: 2 } })).toStrictEqual({
      verdict: "holds",
      title: "equal",
      counts: { states: 2 },
      property: null,
      limit: null,
      behaviour: [],
      method: null,
      loop: null,
      witnesses: [],
      detail: [],
      notes: []
    })
  })
})

describe("ITF", () => {
  it("has the variables, the states with their actions, and the loop", () => {
    const { loop, states, vars } = itfTrace(lasso)
    expect({ loop, vars }).toEqual({ loop: 1, vars: ["log", "seen", "mbt::actionTaken"] })
    expect(states[2]).toEqual({
      "#meta": { index: 2, args: [{ "#bigint": "2" }] },
      "log": ["a"],
      "seen": { "#set": [{ "#bigint": "1" }] },
      "mbt::actionTaken": "Step"
    })
  })

  it.for([
    [null, "Nil"],
    [0.5, { "#unserializable": "0.5" }],
    [1e21, { "#bigint": "1000000000000000000000" }],
    [{ term: true }, { term: true }],
    [{ 0: true }, { "#map": [[{ "#bigint": "0" }, true]] }],
    [{ "#set": true }, { "#map": [["#set", true]] }],
    [new Map([[["a"], true]]), { "#map": [[["a"], true]] }]
  ])("encodes %o", ([x, encoded]) => expect(itfTrace(findingOf([{ x }])).states[0].x).toEqual(encoded))
})

describe("the page", () => {
  const marks = (page) => Array.from(page.split("<tbody>")[1].matchAll(/<mark>(.*?)<\/mark>/g), ([, text]) => text)

  it("marks the variables that change, and the steps of the loop", () => {
    const page = pageOf(lasso)
    expect(marks(page)).toEqual(["[&quot;a&quot;]", "Set{1}"])
    expect(page.match(/step-\d(?=" class="loop")/g)).toEqual(["step-1", "step-2"])
  })

  it("lists the changes of large states for every step, and limits the whole states", () => {
    const page = pageOf(findingOf(Array.from({ length: 300 }, (_, n) => wide(n))))
    expect(marks(page).filter((text) => text.includes("-&gt;"))).toHaveLength(299)
    expect(page.match(/<details/g)).toHaveLength(201)
  })

  it.for([["small", {}], ["large", wide(0)]])("escapes the user's text in %s states", ([, state]) => {
    const page = pageOf(hostileFinding(state))
    expect(page).toContain("&lt;img")
    expect(page).not.toContain("<img")
  })

  it("breaks a long value between its items, and never inside a string", () => {
    expect(indented(show(new Set([{ a: "x, [y" }, { a: '"}, ' }])), 20))
      .toBe(`Set{\n  {a: "\\"}, "},\n  {a: "x, [y"}\n}`)
  })
})

it("counts agree with their nouns, and the depth follows its name", () => {
  const counts = { "candidate states": 1, "edges taken": 1, generated: 1, depth: 7 }
  expect(textOf({ verdict: "holds", title: "Safe", counts })).toBe(
    "holds: Safe (1 candidate state, 1 edge taken, 1 generated, depth 7)"
  )
})
