// Goal: the row `proof` accepts only a current pin, and pins only a whole proof. Method: prepared pins and reports.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { SolverMissing } from "../../../check/models/proof/logic/Solver.ts"
import { inputsDigest } from "../../../check/models/proof/pin.ts"
import type { ProofPin } from "../../../check/models/proof/pin.ts"
import type { ProofReport } from "../../../check/models/proof/Report.ts"
import { proofRow } from "../../../check/suite/rows/proof.ts"
import { summary } from "../../../check/suite/Summary.ts"

const current = { inputs: inputsDigest(), obligations: 1 }
const stale = { inputs: "other", obligations: 7 }
const lemma = { name: "lemma A", group: "lemma", source: "both", verdict: "proved", answer: "unsat", steps: 1 } as const
const proved: ProofReport = {
  verdict: "proved",
  partial: false,
  interrupted: false,
  sources: ["spec", "code"],
  solver: "Z3",
  seed: 0,
  limit: 1,
  obligations: [lemma],
  refusals: [],
  trusted: [],
  counterexamples: [],
  seconds: 1
}
const open: ProofReport = {
  ...proved,
  verdict: "undecided",
  obligations: [{ ...lemma, verdict: "undecided", answer: "unknown" }]
}

const outcome = async (pin: ProofPin, report: ProofReport | Error, requireTlc = false) => {
  const pins: Array<ProofPin> = []
  const options = {
    deep: false,
    requireTlc,
    seed: 1,
    signal: new AbortController().signal,
    onProgress: () => {},
    onRow: () => {},
    onProofPinned: (made: ProofPin) => Effect.sync(() => pins.push(made))
  }
  const run = () => report instanceof Error ? Promise.reject(report) : Promise.resolve(report)
  return { ...await Effect.runPromise(proofRow(options, pin, run).run), pins }
}

test("plain check accepts a current pin and says so; --require-tlc runs the proof", async () => {
  const row = await outcome(current, open)
  expect(row.status).toBe("pinned")
  expect(summary([row], 1, 100)).toContain("proof as pinned: Z3 did not run")
  expect(await outcome(current, open, true)).toMatchObject({ status: "undecided" })
})

test("a stale pin is renewed only by a proof that holds", async () => {
  expect(await outcome(stale, proved)).toMatchObject({ status: "ran", pins: [current] })
  expect(await outcome(stale, open)).toMatchObject({
    status: "undecided",
    found: expect.stringContaining("lemma A"),
    pins: []
  })
  expect(await outcome(stale, { ...open, verdict: "refuted" })).toMatchObject({ status: "failed", pins: [] })
  expect(await outcome(stale, new SolverMissing()))
    .toMatchObject({ status: "undecided", found: expect.stringContaining("npm install"), pins: [] })
})
