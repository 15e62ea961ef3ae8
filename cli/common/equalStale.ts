/** `lockstep equal --stale`: compares the models whose pins are stale, and renews the pins with `--pin`. */
import * as Effect from "effect/Effect"
import { comparePinned, fits } from "../../check/models/compare/checkModel.ts"
import { editedParts, isUnaffected } from "../../check/models/compare/editedLayers.ts"
import { hasStaleLivenessPin, hasStaleSafetyPin, livenessInputsDigest } from "../../check/models/compare/stalePins.ts"
import { projectJar } from "../../check/models/compare/TlcModel.ts"
import type { ModelPins, ModelSpec, RaftSpec } from "../../check/models/table/Table.ts"
import { tlcRow } from "../../check/suite/rows/models.ts"
import type { SuiteOptions } from "../../check/suite/rows/Options.ts"
import { progressRow } from "../../check/suite/rows/progress.ts"
import { verdicts } from "../../check/suite/rows/Row.ts"
import type { Row } from "../../check/suite/rows/Row.ts"
import { summary } from "../../check/suite/Summary.ts"
import { amount, seconds } from "../../check/tools/pages/text.ts"
import { findJava } from "../../check/tools/tlc/Jar.ts"
import { honouringInterrupts, interrupted, undecided, violated } from "./Ending.ts"
import { progress } from "./progress.ts"
import { result } from "./results.ts"
import { savePins } from "./savePins.ts"

interface Flags {
  readonly pin: boolean
  /** Whether only the liveness pins count. */
  readonly liveness: boolean
  /** Whether to skip the exploration of models whose rules have not been edited. */
  readonly edited: boolean
  readonly json: boolean
}

type Stale =
  | { readonly kind: "safety"; readonly spec: ModelSpec }
  | { readonly kind: "liveness"; readonly spec: RaftSpec }

const report = (line: string): void => {
  progress("")
  process.stderr.write(`${line}\n`)
}

/** Runs TLC and the explorer for one pin. The result has the new pin if they agree. */
const compare = Effect.fnUntraced(function*({ kind, spec }: Stale, signal: AbortSignal) {
  const found: { renewed?: ModelPins } = {}
  const keep = (pins: ModelPins) => Effect.sync(() => found.renewed = pins)
  // As in `check --deep`, the old pin is ignored.
  const options: SuiteOptions = { deep: true, requireTlc: true, seed: 1, signal, onProgress: progress }
  if (kind === "safety") return { row: yield* tlcRow(spec, options, (safety) => keep({ safety })).run, ...found }
  const reads = livenessInputsDigest(spec)
  return { row: yield* progressRow(spec, options, (distinct) => keep({ liveness: { distinct, reads } })).run, ...found }
})

/** The models whose code has another graph than the pinned one. Only an exploration shows that. */
const withChangedGraphs = Effect.fnUntraced(function*(models: ReadonlyArray<ModelSpec>, signal: AbortSignal) {
  const changed: Array<Stale> = []
  for (const [n, spec] of models.entries()) {
    if (signal.aborted) break
    progress(`${n} of ${models.length} explored; now ${spec.name}`)
    const comparison = yield* comparePinned(spec, spec.pinned!)
    if (!fits(comparison, spec.pinned!) || comparison.differences.length > 0) changed.push({ kind: "safety", spec })
  }
  return changed
})

/** Each pin is saved as soon as its comparison holds, so an interrupted run loses at most one comparison. */
export const equalStale = Effect.fnUntraced(function*(models: ReadonlyArray<ModelSpec>, flags: Flags) {
  yield* findJava()
  yield* projectJar
  const started = performance.now()
  const rows: Array<Row & { readonly verdict: string; readonly renewed: boolean }> = []

  const compareAll = Effect.fnUntraced(function*(pins: ReadonlyArray<Stale>, cause: string, signal: AbortSignal) {
    if (!signal.aborted) report(`${amount(pins.length, "stale pin")} ${cause}`)
    for (const [n, stale] of pins.entries()) {
      if (signal.aborted) return
      const { renewed, row } = yield* compare(stale, signal)
      const saves = flags.pin && renewed !== undefined
      if (saves) yield* savePins(stale.spec.name, renewed)
      const verdict = verdicts[row.status]
      rows.push({ ...row, verdict, renewed: saves })
      const outcome = `${verdict}${saves ? ", pinned" : ""} (${seconds(row.seconds)})`
      report(`${n + 1} of ${pins.length}  ${stale.spec.name}, ${stale.kind}: ${outcome}`)
    }
  })

  const forSafety = flags.liveness ? [] : models
  const changed = forSafety.filter((spec) => hasStaleSafetyPin(spec))
  const parts = flags.edited ? editedParts() : undefined
  const unchanged = forSafety.filter((spec) => !changed.includes(spec) && !(parts && isUnaffected(spec, parts)))
  const byInputs = [
    ...changed.map((spec): Stale => ({ kind: "safety", spec })),
    ...models.flatMap((spec): Array<Stale> =>
      spec.layer === "raft" && hasStaleLivenessPin(spec) ? [{ kind: "liveness", spec }] : []
    )
  ]
  const { wasInterrupted } = yield* honouringInterrupts(Effect.fnUntraced(function*(signal) {
    yield* compareAll(byInputs, "with changed inputs of TLC", signal)
    if (unchanged.length === 0 || signal.aborted) return
    report(`exploring ${amount(unchanged.length, "model")} with unchanged inputs`)
    yield* compareAll(yield* withChangedGraphs(unchanged, signal), "with a changed graph", signal)
  }))
  progress("")

  const total = (performance.now() - started) / 1000
  const isFresh = rows.length === 0 && !wasInterrupted
  yield* result(
    flags.json,
    { rows, seconds: total },
    isFresh ? "the checked models have no stale pin" : summary(rows, total)
  )
  if (rows.some(({ status }) => status === "failed")) return yield* violated
  if (wasInterrupted) return yield* interrupted
  if (rows.some(({ status }) => status !== "ran")) return yield* undecided
})
