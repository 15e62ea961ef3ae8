// Goal: rows of `check` fail when what they rest on is missing or wrong. Method: hand them too little, or something spoilt.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { describe, expect, test } from "vitest"
import { raftModels } from "../../../check/models/table/load.ts"
import { rootOf } from "../../../check/models/families/RaftModel.ts"
import type { Trace } from "../../../check/runs/trace/Format.ts"
import { samples } from "../../../check/runs/trace/samples.ts"
import { readTrace } from "../../../check/runs/trace/TraceReader.ts"
import { Threads } from "../../../check/suite/Thread.ts"
import { rootTraces, traceRow } from "../../../check/suite/rows/traces.ts"
import { hasJava } from "../../support/hasJava.ts"

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))
const rowOf = (traces: ReadonlyArray<Trace>) =>
  run(traceRow(() => traces, { deep: false, requireTlc: false, onProgress: () => {}, signal: new AbortController().signal }).run)

test("every prepared root has a trace, which ends in that root", () => {
  const prepared = raftModels().filter(({ root }) => root.length > 0)
  const traces = rootTraces()
  expect(prepared.length).toBeGreaterThan(3)
  expect(traces.map(({ file }) => file)).toEqual(prepared.map(({ name }) => `root of ${name}`))
  for (const [n, spec] of prepared.entries()) {
    const { cluster } = rootOf(spec)
    for (const id of cluster.ids) {
      const last = traces[n]!.steps.findLast(({ node }) => node === id)
      if (last !== undefined) expect(last.after).toEqual(cluster.servers.get(id))
    }
  }
})

test("a check by a thread of its own says what came of it, and ends when it is told to", async () => {
  const lines: Array<string> = []
  const controller = new AbortController()
  const onProgress = (line: string) => {
    lines.push(line)
    controller.abort()
  }
  const options = { deep: true, requireTlc: false, seed: 1, signal: controller.signal, onProgress }
  const threads = new Threads()
  // Also one that has done another check before.
  for (const name of ["rules", "replicas"] as const) {
    expect(await run(threads.check(name, options).run)).toMatchObject({ section: "labs", status: "stopped", found: "interrupted" })
  }
  expect(lines[0]).toMatch(/^labs: /)
  await run(threads.end)
})

test("a thread explores a model, and compares it with the pin that it is given", async () => {
  const spec = raftModels().find(({ name }) => name === "one-server")!
  const options = { deep: false, requireTlc: false, seed: 1, signal: new AbortController().signal, onProgress: () => {} }
  const threads = new Threads()
  for (const [change, status] of [[{}, "pinned"], [{ distinct: 1 }, "failed"], [{ reads: "0" }, "undecided"]] as const) {
    const pinned = { ...spec.pinned!, ...change }
    expect(await run(threads.check({ ...spec, pinned }, options).run)).toMatchObject({ check: "one-server", status })
  }
  await run(threads.end)
})

describe.skipIf(!hasJava)(`the row of traces${hasJava ? "" : " (not run: no Java 25 or newer on the PATH)"}`, () => {
  test("fails with fewer events than it asks for, though TLC accepts them", async () => {
    const [name, text] = [...samples][0]!
    const row = await rowOf([Result.getOrThrow(readTrace(text, name))])
    expect(row).toMatchObject({ status: "failed", found: expect.stringMatching(/^only \d+ events$/) })
  })

  test("fails with a root that the specification doesn't reach, and names its line", async () => {
    const [root] = rootTraces()
    const last = root!.steps.length - 1
    const step = root!.steps[last]!
    const wrong = { ...step, after: { ...step.after, commitIndex: step.after.commitIndex + 1 } }
    const row = await rowOf([{ ...root!, steps: root!.steps.with(last, wrong) }])
    expect(row.status).toBe("failed")
    expect(row.found).toMatch(/^root of [\w-]+:\d+: .*commitIndex: expected \d+, found \d+/)
  })
})
