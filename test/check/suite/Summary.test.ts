// Goal: the text of `check` is short, and says no more than was checked. Method: prepared rows.
import { existsSync, readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { layerLine, nextStep, summary } from "../../../check/suite/Summary.ts"

const model = (check, status, more = {}) => ({ section: "models", check, status, found: "found", seconds: 1, ...more })
const byTlc = model("a", "ran", { compared: "edges", totals: { states: 1000 } })
const counted = model("b", "pinned", { compared: "counts", totals: { states: 234 } })

test("a layer's line has the sums of its rows", () => {
  expect(layerLine([byTlc, counted])).toBe("models             holds        2.0 s  2 checks, 1,234 states")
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
  expect(summary([{ ...byTlc, shown: ["LogMatching"] }, counted, skipped, ...others], 3)).toBe(`
MODEL-CHECKED within bounds (a model is a small system with few requests and faults)
  No property is violated in any of the 1,234 states of 2 models.
  The properties: LogMatching.
  The code and its TLA+ specification take the same steps in 1 model. In 1 model (b), only the
  numbers of states and steps were compared. The TLA+ model checker TLC checked the specification of
  1 model in this run. For 1 model, this run used TLC's recorded results for the same specification.

SKIPPED traces: by TLC did not run: no Java

2 of 3 checks hold, 1 skipped, in 3.0 s.
Not run: lab-tests; further checks of models (see --all).`)
  expect(summary([byTlc], 1)).not.toMatch(/recorded|numbers|Not run|Next/)
})

const proof = (status, shown) => model("code", status, { section: "proof", shown })

test("a model whose counts were compared is called large only if it is", () => {
  expect(summary([{ ...counted, totals: { states: 100_001 } }], 1)).toContain("In 1 large model (b), only the numbers")
})

test("plain check names the command of the longer checks, and the omitted layers only after an interrupt", () => {
  const rows = [proof("ran", ["rule"]), proof("omitted")]
  expect(summary(rows, 1, true)).toContain("For more checks, run bin/lockstep check --all")
  expect(summary(rows, 1, true)).not.toContain("Not run")
  expect(summary([...rows, model("x", "stopped")], 1, true)).toContain("Not run: further checks of proof")
})

test("a theorem is listed only if the proof holds and had its obligations", () => {
  const text = summary([proof("ran", ["rule", "migration"])], 1)
  expect(text).toMatch(/^PROVED[^]*ElectionSafety[^]*moving shards/m)
  expect(text).not.toMatch(/transactions|MODEL-CHECKED|TESTED/)
  for (const status of ["failed", "undecided", "skipped", "stopped"]) {
    expect(summary([proof(status, ["rule"])], 1)).not.toMatch(/PROVED|ElectionSafety/)
  }
})

test("the next step names paths only in a clone, because an installed package has none of them", () => {
  const pathsIn = (text: string) => text.match(/\S+\/\S+/g) ?? []
  expect(pathsIn(nextStep(false))).toEqual([])
  expect(summary([proof("ran", ["rule"])], 1, true)).toContain(nextStep(true))
  for (const path of pathsIn(nextStep(true))) {
    expect(existsSync(new URL(`../../../${path}`, import.meta.url)), path).toBe(true)
  }
})

test("plain check says what to try next unless something has failed, and the README quotes its lines", () => {
  const rows = [proof("ran", ["rule", "atomicity"])]
  const [, excerpt] = /such as:\n\n```text\n([^`]+)\n```/.exec(
    readFileSync(new URL("../../../README.md", import.meta.url), "utf8")
  )
  expect(summary(rows, 1, true).split(/\n| \(the solver/)).toEqual(expect.arrayContaining(excerpt.split("\n")))
  expect(summary(rows, 1, true)).toMatch(/^Next: /m)
  expect(summary([...rows, model("x", "failed")], 1, true)).not.toMatch(/Next/)
})

test("a hundred stale pins are one finding", () => {
  const stale = Array.from({ length: 100 }, (_, n) => model(`m${n}`, "undecided", { detail: "renew" }))
  expect(summary([...stale, model("x", "failed", { detail: "replay" })], 1)).toBe(`
VIOLATED models: x: found
replay

UNDECIDED models: m0, m1, m2, m3, m4, m5 and 94 more: found
renew

If you have edited a rule, \`lockstep explore\` searches all models for a run that goes wrong.

0 of 101 checks hold, 1 violated, 100 undecided, in 1.0 s.`)
})

test("the rows of conformance count neither as a model nor as a validation against the specification", () => {
  const rows = ["models", "traces"].map((section) => model("conformance", "ran", { section }))
  expect(summary(rows, 1)).toMatch(/faults\)\n  conformance: found\.\n\nTESTED\n  traces: 1 check passed\.\n/)
  expect(summary([byTlc, ...rows], 1)).toContain("1,000 states of 1 model.")
})

test.each(["models", "large models", "progress"])(
  "a violation in %s comes first, and no model makes a claim",
  (section) => {
    const text = summary([proof("ran", ["rule"]), byTlc, model("x", "failed", { section })], 1)
    expect(text).toMatch(/^\nVIOLATED[^]*PROVED/)
    expect(text).not.toMatch(/MODEL-CHECKED|No property/)
  }
)

test("random runs state their replies unless one is violated, and traces are called a sample", () => {
  const runs = model("3", "ran", {
    section: "random executions",
    totals: { "linearizable histories": 9, "replies": 4 }
  })
  const traces = model("t", "ran", { section: "traces", totals: { "events validated by TLC": 70, "traces": 2 } })
  expect(summary([runs, traces], 1)).toMatch(
    /In 9 random runs with faults, all 4 replies[^]*70 steps in a sample of 2 /
  )
  expect(summary([runs, { ...runs, status: "failed" }], 1)).not.toMatch(/TESTED/)
})

test("a large model counts as model-checked, and only once if TLC has checked it too", () => {
  const large = (name) => model(name, "ran", { section: "large models", totals: { states: 1000 } })
  const text = summary([byTlc, large("a"), large("huge")], 1)
  expect(text).toContain("2,000 states of 2 models")
  expect(text).toContain("same steps in 1 model.")
  expect(text).not.toContain("TESTED")
  expect(summary([large("huge")], 1)).toMatch(/properties\.\n {2}In 1 model \(huge\), only the code was explored\.\n/)
})

test("a run without TLC says why, once", () => {
  expect(summary([counted], 1, false, "no Java")).toContain("TLC is not available: no Java")
  const skipped = model("by TLC", "skipped", { section: "traces", found: "no Java" })
  expect(summary([counted, skipped], 1, false, "no Java").match(/no Java/g)).toHaveLength(1)
})
