// Goal: clocks of real processes can be made to lie, and nothing but reads by lease is the worse for it; these, too, are right as long as
// clocks keep to clockDrift. Method: the clock itself says that it lies; short runs. Skipped where faketime isn't installed.
import { NodeServices } from "@effect/platform-node"
import { Effect, Result } from "effect"
import { describe, expect, test } from "vitest"
import { lockstep } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { firstWrong } from "../trace/rules.ts"
import { clockFaults } from "../../../../check/runs/nemesis/clockFaults.ts"
import { findFaketime } from "../../../../check/runs/nemesis/FaultyClocks.ts"
import { torment } from "../../../../check/runs/nemesis/Nemesis.ts"

const runWith = async (...names: ReadonlyArray<string>) => {
  const folder = temporaryDirectory()
  const faults = clockFaults.filter(({ name }) => names.includes(name))
  const options = {
    servers: 3,
    seconds: 6 * names.length,
    seed: 1,
    faults,
    clerks: 8,
    plain: 2,
    folder,
    program: lockstep(),
    onProgress: () => {}
  }
  const run = await Effect.runPromise(torment(options).pipe(Effect.provide(NodeServices.layer)))
  expect([run.linearizable.verdict, run.wrong, run.late]).toEqual(["ok", [], []])
  expect(firstWrong(Result.getOrThrow(run.traces[0]!))).toBeUndefined()
  return {
    ...run,
    stale: Array.from({ length: run.history.length }, (_, i) => run.history.operation(i)).filter(({ stale }) =>
      stale === true
    )
  }
}

describe.skipIf(findFaketime() === undefined)("clocks (needs faketime)", () => {
  test("a clock that is slow, and one that is fast, says so, and nothing that was acknowledged is lost", async () => {
    const { stale, struck } = await runWith("slow-clock", "fast-clocks")
    for (const name of ["slow-clock", "fast-clocks"]) {
      const { evidence } = struck.find((one) => one.name === name && one.bit)!
      expect(evidence).toMatch(/^s[123]'s clock advanced [\d.]+ s in [\d.]+ s/)
    }
    expect(stale.length).toBeGreaterThan(0)
  })

  test("reads by lease are right as long as clocks keep to clockDrift", async () => {
    const { reads, stale, struck } = await runWith("drift")
    expect(struck.find(({ bit }) => bit)?.label).toBe("s1 s2 s3")
    expect([new Map(reads).get("lease")! > 0, stale]).toEqual([true, []])
  })
})
