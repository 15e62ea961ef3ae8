// Goal: the row of a large model says no more than it has checked. Method: small models that are marked as large.
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { everyModel, isLarge, raftModels } from "../../../check/models/table/load.ts"
import { planOf } from "../../../check/suite/plan.ts"
import { largeModelRow } from "../../../check/suite/rows/largeModels.ts"
import { nameOf } from "../../../check/suite/rows/Row.ts"
import { Threads } from "../../../check/suite/Thread.ts"

const options = { deep: true, requireTlc: false, seed: 1, signal: new AbortController().signal, onProgress: () => {} }
const gib = 2 ** 30
const marked = (name, memory = 1024) => ({
  ...raftModels().find((spec) => spec.name === name)!,
  large: { memory, tlc: false }
})
const run = (spec, memoryBytes = 64 * gib, signal = options.signal) =>
  Effect.runPromise(largeModelRow(spec, { ...options, signal }, memoryBytes).run)
const large = everyModel().filter(isLarge)

test("a complete search holds, with its counts", async () => {
  const spec = marked("first-term")
  expect(await run(spec)).toMatchObject({ status: "ran", totals: { states: spec.pinned!.distinct } })
})

test("a goal that is never reached fails the row", async () => {
  expect(await run({ ...marked("first-term"), mustReach: ["TwoLeaders"] })).toMatchObject({
    status: "failed",
    found: "violated: TwoLeaders",
    detail: "lockstep explore first-term --memory 1024"
  })
})

test("a model that needs more memory than the machine has is not run", async () => {
  expect(await run(marked("first-term", 12_288), 8 * gib))
    .toMatchObject({ status: "skipped", found: "needs 12,288 MiB of memory, and this machine has 8,192" })
})

test("a model that needs more memory than its entry says is undecided", async () => {
  expect(await run(marked("election", 1), 2 ** 20)).toMatchObject({ status: "undecided" })
})

test("an interrupted search does not hold", async () => {
  expect(await run(marked("first-term"), undefined, AbortSignal.abort())).toMatchObject({ status: "stopped" })
})

test("only --deep has the large models, each in a stage of its own", () => {
  const stagesOf = (deep) =>
    planOf({ ...options, deep, requireTlc: true }, new Threads(), undefined, 2).map((stage) => stage.map(nameOf))
  expect(stagesOf(false).flat().filter((name) => name.includes("large"))).toEqual([])
  for (const { name } of large) expect(stagesOf(true)).toContainEqual([`large models: ${name}`])
  expect(stagesOf(true).flat()).toContain("models: large-restarts")
})

test("each large model starts from the empty state, has goals, and has its memory in the manual", () => {
  const manual = readFileSync(new URL("../../../docs/check/models.md", import.meta.url), "utf8")
  expect(large.length).toBeGreaterThan(0)
  for (const spec of large) {
    expect([spec.root, spec.mustReach.length > 0]).toEqual([[], true])
    expect(manual).toMatch(new RegExp(`^\\| \`${spec.name}\` \\|.* ${spec.large.memory / 1024} GiB \\|$`, "m"))
  }
})
