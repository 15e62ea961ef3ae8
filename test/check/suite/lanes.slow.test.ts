// Goal: the results of `check` do not depend on its lanes, threads or solvers. Method: the same rows with one and with many.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { checkProof } from "../../../check/models/proof/checkProof.ts"
import type { Trace } from "../../../check/runs/trace/Format.ts"
import { checkOf } from "../../../check/suite/rows/cpuBoundChecks.ts"
import type { Computed } from "../../../check/suite/rows/cpuBoundChecks.ts"
import type { SuiteOptions } from "../../../check/suite/rows/Options.ts"
import type { Row } from "../../../check/suite/rows/Row.ts"
import { suiteOf } from "../../../check/suite/Suite.ts"
import { Threads } from "../../../check/suite/Thread.ts"

const options: SuiteOptions = {
  deep: false,
  requireTlc: false,
  seed: 1,
  signal: new AbortController().signal,
  onProgress: () => {}
}

const withoutTimes = (row: Row): Row => ({ ...row, found: row.found.replace(/[\d,]+\/s/, ""), seconds: 0 })

interface Report {
  readonly layers: ReadonlyArray<ReadonlyArray<Row>>
  readonly rows: ReadonlyArray<Row>
}

const reportOf = (names: ReadonlyArray<string>, lanes: number, given: SuiteOptions = options): Promise<Report> =>
  Effect.gen(function*() {
    const layers: Array<ReadonlyArray<Row>> = []
    const { run } = yield* suiteOf(names, given, (layer) => layers.push(layer.map(withoutTimes)), lanes)
    return { layers, rows: (yield* run).map(withoutTimes) }
  }).pipe(Effect.provide(NodeServices.layer), Effect.runPromise)

test("one lane and eight lanes give the same rows and layers, in the same order", async () => {
  const names = ["traces: conformance to Raft's rules", "recorded from etcd, and generated", "models: split-vote"]
  const one = await reportOf(names, 1)
  expect(one.layers.map(([row]) => row!.section)).toEqual(["histories", "random executions", "models", "traces"])
  expect(one.layers.flat().filter(({ status }) => status !== "ran" && status !== "pinned")).toEqual([])
  expect(await reportOf(names, 8)).toEqual(one)
})

test("a signal ends the rows of all lanes, and a row that waits for them does not start", async () => {
  const controller = new AbortController()
  const onProgress = (line: string): void => {
    if (line.endsWith(" events")) controller.abort()
  }
  const endless = { ...options, deep: true, signal: controller.signal, onProgress }
  const { layers } = await reportOf(["traces: conformance to Raft's rules"], 8, endless)
  expect(layers.map((layer) => layer.map(({ status }) => status))).toEqual([Array(4).fill("stopped")])
})

test.each<Computed>([
  { row: "fuzz", servers: 3, runs: 10 },
  { row: "runtime", servers: 3, runs: 4 },
  { row: "shards", runs: 1 }
])("a thread returns the row and the traces that the main thread finds: %j", async (task) => {
  const here: Array<Trace> = []
  const there: Array<Trace> = []
  const threads = new Threads()
  const found = await Effect.runPromise(Effect.ensuring(threads.check(task, options, there).run, threads.end))
  expect(withoutTimes(found)).toEqual(withoutTimes(await Effect.runPromise(checkOf(task, options, here).run)))
  expect(here.length).toBeGreaterThan(0)
  expect(there).toStrictEqual(here)
})

test("one solver and four solvers give the same obligations, with the same numbers of steps", async () => {
  const part = { from: ["spec"], only: /^rule Timeout/ } as const
  const one = await checkProof({ ...part, workers: 1 })
  expect([one.verdict, one.obligations.length > 4]).toEqual(["proved", true])
  expect({ ...await checkProof({ ...part, workers: 4 }), seconds: 0 }).toEqual({ ...one, seconds: 0 })
})
