// Goal: the text of `check` is short, and says no more than was checked. Method: prepared rows.
import { expect, test } from "vitest"
import { layerLine, summary } from "../../../check/suite/Summary.ts"

const model = (check, status, more = {}) => ({ section: "models", check, status, found: "found", seconds: 1, ...more })
const byTlc = model("a", "ran", { compared: "edges", totals: { states: 1000 } })
const counted = model("b", "pinned", { compared: "counts", totals: { states: 234 } })

test("a layer's line has the sums of its rows", () => {
  expect(layerLine([byTlc, counted])).toBe("models             holds        2.0 s  2 rows, 1,234 states")
})

test.each([
  [["ran", "undecided", "failed"], /violated .* 1 of 3 hold, 1 violated, 1 undecided$/],
  [["pinned", "stopped"], /undecided .* 1 interrupted$/],
  [["ran", "skipped"], /holds .* 1 skipped$/],
  [["pinned"], /^models +as pinned/],
  [["skipped"], /^models +skipped/]
])("a layer with the rows %j has the worst result", (statuses, line) => {
  expect(layerLine(statuses.map((status) => model("a", status)))).toMatch(line)
})

test("long figures wrap at 100 columns", () => {
  const text = layerLine([model("a", "ran", { found: "1,234 events, ".repeat(12), seconds: 1234.5 })])
  expect(text.split("\n").filter((line) => line.length > 100)).toEqual([])
  expect(text.match(/events/g)).toHaveLength(12)
})

test("the summary says how far models were compared, and ends with what did not run", () => {
  const others = [model("c", "omitted"), model("d", "omitted", { section: "labs" })]
  const skipped = model("by TLC", "skipped", { section: "traces", found: "no Java" })
  expect(summary([byTlc, counted, skipped, ...others], 3)).toBe(`
SKIPPED traces: by TLC: no Java

TLC compared every edge of a.
The explorer compared 1 model with the pinned results of TLC's earlier runs.
Only counts were compared with TLC in models: b.
2 of 3 hold, 1 skipped, in 3.0 s.
Not run: traces: by TLC; labs; parts of models (see --all).`)
  expect(summary([byTlc], 1)).not.toMatch(/pinned|counts|Not run/)
})

test("a hundred stale pins are one finding", () => {
  const stale = Array.from({ length: 100 }, (_, n) => model(`m${n}`, "undecided", { detail: "renew" }))
  expect(summary([...stale, model("x", "failed", { detail: "replay" })], 1)).toBe(`
VIOLATED models: x: found
replay

UNDECIDED models: m0, m1, m2, m3, m4, m5 and 94 more: found
renew

If you have edited a rule, \`lockstep explore\` searches all models for a run that goes wrong.

0 of 101 hold, 1 violated, 100 undecided, in 1.0 s.`)
})
