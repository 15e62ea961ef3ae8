// Goal: the row `proof` reports what Z3 has just found, whatever is pinned. Method: prepared pins and reports.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { SolverMissing } from "../../../check/models/proof/logic/Solver.ts"
import { parts } from "../../../check/models/proof/obligations/index.ts"
import { inputsDigest } from "../../../check/models/proof/pin.ts"
import type { ProofPin } from "../../../check/models/proof/pin.ts"
import type { ProofReport } from "../../../check/models/proof/Report.ts"
import { proofRow } from "../../../check/suite/rows/proof.ts"

const current = Object.fromEntries(parts.map((part) => [part, { inputs: inputsDigest(part, []), files: [] }]))
const stale = { ...current, shards: { inputs: "other", files: [] } }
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

const outcome = (pin: ProofPin, report: ProofReport | Error, requireTlc = false) => {
  const options = { deep: false, requireTlc, seed: 1, signal: new AbortController().signal, onProgress: () => {} }
  const run = () => report instanceof Error ? Promise.reject(report) : Promise.resolve(report)
  return Effect.runPromise(proofRow("both", options, 1, pin, run).run)
}

test.each([current, stale])("the proof runs with the pin $shards.inputs", async (pin) => {
  expect(await outcome(pin, proved)).toMatchObject({ status: "ran" })
  expect(await outcome(pin, open)).toMatchObject({ status: "undecided", found: expect.stringContaining("lemma A") })
  expect(await outcome(pin, { ...open, verdict: "refuted" })).toMatchObject({ status: "failed" })
})

test("the progress counts the proof's steps, and names none", async () => {
  const lines: Array<string> = []
  const onProgress = (line: string) => void lines.push(line)
  const options = { deep: false, requireTlc: false, seed: 1, signal: new AbortController().signal, onProgress }
  const run = async ({ onQuery }) => {
    onQuery(lemma, "")
    onQuery(lemma, "")
    return proved
  }
  await Effect.runPromise(proofRow("code", options, 1, current, run).run)
  expect(lines).toEqual([1, 2].map((step) => expect.stringMatching(`^the proof: step ${step} of about [\\d,]+$`)))
})

test("without Z3, the row is skipped only if the proof's inputs are unchanged and it is not required", async () => {
  const found = expect.stringContaining("npm install")
  expect(await outcome(current, new SolverMissing())).toMatchObject({ status: "skipped", found })
  expect(await outcome(stale, new SolverMissing())).toMatchObject({ status: "undecided", found })
  expect(await outcome(current, new SolverMissing(), true)).toMatchObject({ status: "undecided", found })
})
