// Goal: faulty clocks in real processes affect only lease reads, and those only if the drift exceeds clockDrift.
// Method: short runs under faketime, in which each clock's own readings confirm the fault.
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
  test("slow and fast clocks have an observable effect, and no acknowledged write is lost", async () => {
    const { stale, struck } = await runWith("slow-clock", "fast-clocks")
    for (const name of ["slow-clock", "fast-clocks"]) {
      const { evidence } = struck.find((one) => one.name === name && one.bit)!
      expect(evidence).toMatch(/^s[123]'s clock advanced [\d.]+ s in [\d.]+ s/)
    }
    expect(stale.length).toBeGreaterThan(0)
  })

  test("lease reads are linearizable while clocks stay within clockDrift", async () => {
    const { reads, stale, struck } = await runWith("drift")
    expect(struck.find(({ bit }) => bit)?.label).toBe("s1 s2 s3")
    expect([new Map(reads).get("lease")! > 0, stale]).toEqual([true, []])
  })
})
