// Goal: the arguments of `check` select the right rows, each once. Method: the real plan, which does not run.
import * as Result from "effect/Result"
import { expect, test } from "vitest"
import { loadModels } from "../../../check/models/table/load.ts"
import { planOf } from "../../../check/suite/plan.ts"
import { alwaysByTlc } from "../../../check/suite/rows/models.ts"
import { nameOf } from "../../../check/suite/rows/Row.ts"
import { select } from "../../../check/suite/select.ts"
import { summary } from "../../../check/suite/Summary.ts"
import { Threads } from "../../../check/suite/Thread.ts"

const options = { deep: false, requireTlc: false, seed: 1, signal: AbortSignal.abort(), onProgress: () => {} }
const rows = planOf(options, new Threads(), undefined, 2).flat()
const named = (...names) => [...Result.getOrThrow(select(rows, names)).values()].map(nameOf).sort()
const executions = [3, 4, 5, 7].map((n) => `random executions: ${n} servers`)

test("plain check has every model that is not deep, the proof, executions, their traces and a bug", () => {
  expect(named("quick")).toEqual([
    ...loadModels().filter(({ scope }) => scope !== "deep").map(({ name }) => `models: ${name}`),
    ...executions,
    "random calls: rules and operators",
    "histories: recorded from etcd, and generated",
    "proof: safety of the code without bounds",
    "scenarios: expected output",
    "traces: validated by TLC",
    "zoo: one injected bug"
  ].sort())
})

test("TLC compares the edges of one model each of Raft, the store, shards and transactions", () => {
  expect(loadModels().filter(({ name }) => alwaysByTlc.includes(name)))
    .toMatchObject(["raft", "kv", "shards", "transactions"].map((layer) => ({ layer, edges: true, scope: "check" })))
})

test("a whole row replaces its quick form, and no row runs twice", () => {
  expect(named("quick", "all", "labs")).toEqual([...new Set(rows.map(nameOf))].sort())
  expect(named("proof")).toEqual(["proof: safety without bounds"])
})

test("a name is a layer or a row, with spaces or hyphens", () => {
  expect(named("random-executions")).toEqual(executions)
  expect(named("conflict")).toEqual(["models: conflict", "progress: conflict"])
  expect(named("models: conflict", "one-injected-bug")).toEqual(["models: conflict", "zoo: one injected bug"])
})

test("selecting the row of traces also selects the executions that record them", () => {
  expect(named("validated by TLC")).toEqual([...executions, "traces: validated by TLC"])
})

test('each name under "Not run" selects the rows of its layer', () => {
  for (const [layer, some] of Map.groupBy(rows, ({ section }) => section)) {
    const [, name] = /Not run: (\S+) \(/.exec(summary(some.map((row) => ({ ...row, status: "omitted" })), 1))
    expect(named(name)).toEqual(named(layer))
  }
})

test.each(["elektion", ""])("the name %j is refused", (name) => {
  expect(() => named("labs", name)).toThrow(`no layer or row "${name}"`)
})
