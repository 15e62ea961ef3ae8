/** `--liveness`: progress in a model (spec/Liveness.tla) instead of its safety properties. */
import * as Effect from "effect/Effect"
import type * as Option from "effect/Option"
import * as Flag from "effect/cli/Flag"
import {
  compareLiveness,
  endlessOf,
  exploreLiveness,
  livenessFaults,
  livenessViolations
} from "../../check/models/compare/checkLiveness.ts"
import type { LivenessResult } from "../../check/models/compare/checkLiveness.ts"
import { toldText } from "../../check/models/counterexample/toldText.ts"
import type { ModelSpec, RaftSpec } from "../../check/models/table/Table.ts"
import { livenessNames } from "../../check/models/raft/Liveness.ts"
import { fromEndless } from "../../check/models/compare/FromEndless.ts"
import { aborted } from "../../check/suite/rows/Interrupt.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "./Ending.ts"
import { scenarioOfViolations } from "./models.ts"
import { progress } from "./progress.ts"
import { result } from "./results.ts"
import { memoryAdvice, watchMemory } from "./watchMemory.ts"
import { writePlayground } from "./writePlayground.ts"
import { amount, grouped, seconds } from "../../check/tools/pages/text.ts"

export const liveness = Flag.Boolean("liveness").pipe(
  Flag.withDescription("check liveness instead of safety: progress once the network is stable"),
  Flag.withDefault(false)
)

/** The model, if there are properties of progress for it. */
export const withProgress = (spec: ModelSpec) =>
  spec.layer === "raft"
    ? Effect.succeed(spec)
    : Effect.fail(badInput(`spec/Liveness.tla is about Raft: there is no progress to check in ${spec.name}`))

const numbers = ({ calm, chaos, seconds: s }: LivenessResult): string =>
  `${amount(chaos, "state")} with faults, ${grouped(calm)} once the network is stable, ${seconds(s)}`

/** `lockstep explore MODEL --liveness`. */
export const exploreProgress = Effect.fnUntraced(function*(
  spec: RaftSpec,
  { html, json }: { readonly html: Option.Option<string>; readonly json: boolean },
  memoryMb: number,
  timeIsUp: AbortSignal
) {
  const full = new AbortController()
  const watchdog = watchMemory(memoryMb, () => full.abort()).unref()
  const { value: found, wasInterrupted } = yield* honouringInterrupts((signal) =>
    Effect.promise(() => exploreLiveness(spec, { signal: AbortSignal.any([signal, full.signal, timeIsUp]) }))
  )
  clearInterval(watchdog)
  const faults = livenessViolations(found)
  const told = found.violations.map((endless) => fromEndless(spec, endless))
  const counted = `${spec.name}: ${numbers(found)}`
  const text = [
    counted,
    faults.length === 0 ? `holds: ${livenessNames.join(", ")}` : faults.join("\n"),
    ...(!found.complete && full.signal.aborted ? [memoryAdvice(memoryMb)] : []),
    ...(!found.complete && timeIsUp.aborted ? ["stopped (timeout)"] : []),
    ...told.map((one) => toldText(one))
  ].join("\n")
  yield* result(json, found, text)
  yield* writePlayground(html, () => ({ scenario: told[0]?.text ?? scenarioOfViolations(spec, [], text) }))
  if (wasInterrupted) return yield* interrupted
  if (!found.complete) return yield* undecided
  if (faults.length > 0) return yield* violated
})

/** `lockstep equal MODEL --liveness`; gives the number of states if both hold and have as many. */
export const equalProgress = Effect.fnUntraced(function*(spec: RaftSpec, json: boolean) {
  const { value: comparison, wasInterrupted } = yield* honouringInterrupts((signal) =>
    compareLiveness(spec, {
      stop: aborted(signal),
      onProgress: ({ distinct }) => Effect.sync(() => progress(`${spec.name}: TLC has ${grouped(distinct)} states`))
    })
  )
  progress("")
  const { tlc, typescript } = comparison
  const faults = livenessFaults(comparison)
  const isOpen = !typescript.complete && tlc.outcome === "ok"
  const alone = tlc.counterexample !== undefined && typescript.violations.length === 0
    ? yield* Effect.promise(() => endlessOf(spec, tlc.violated ?? livenessNames[0]!, tlc.counterexample!))
    : undefined
  yield* result(json, comparison, [
    `${spec.name}: ${faults.length === 0 ? `both hold, with as many states: ${livenessNames.join(", ")}` : isOpen ? "undecided" : "NOT EQUAL, or violated"}`,
    `  TypeScript ${numbers(typescript)}`,
    `  TLC        ${amount(tlc.distinct, "state")}, ${seconds(tlc.seconds)}`,
    ...faults.map((fault) => `  ${fault}`),
    ...typescript.violations.map((endless) => toldText(fromEndless(spec, endless))),
    ...(alone === undefined ? [] : [typeof alone === "string" ? alone : toldText(fromEndless(spec, alone))])
  ].join("\n"))
  if (wasInterrupted) return yield* interrupted
  if (isOpen) return yield* undecided
  if (faults.length > 0) return yield* violated
  return tlc.distinct
})
