/** Progress: what must come after the chaos. */
import * as Effect from "effect/Effect"
import { compareLiveness, exploreLiveness, livenessFaults, livenessViolations } from "../../models/compare/checkLiveness.ts"
import { promisesProgress } from "../../models/families/exploreLiveness.ts"
import { hasStaleLivenessPin, renewCommand } from "../../models/compare/stalePins.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import { livenessProperties } from "../../models/raft/Liveness.ts"
import { aborted } from "./Interrupt.ts"
import { tlcProgress } from "./progressText.ts"
import { row } from "./Row.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"
import { grouped } from "../../tools/support/figures.ts"

/** The models in which it is looked for: by TLC, too, and by the explorer alone. */
export const progressModels = (specs: ReadonlyArray<RaftSpec>, options: SuiteOptions, withTlc: boolean) => {
  const { deep } = options
  const waiting = specs.filter(promisesProgress).filter(({ edges, pinned, scope }) =>
    edges && (deep || (scope === "check" && (pinned?.distinct ?? 0) <= 50_000))
  )
  const isForTlc = ({ liveness }: RaftSpec): boolean =>
    withTlc && liveness !== undefined
    && (deep || (liveness.scope === "check" && (liveness.distinct ?? 0) <= scaled(options, 5_000, Infinity, 0)))
  return { both: waiting.filter(isForTlc), alone: waiting.filter((spec) => !isForTlc(spec)) }
}

/** `onEqual` is called with the number of states if TLC and the explorer agree. */
export const progressRow = (
  spec: RaftSpec,
  { onProgress, signal }: SuiteOptions,
  onEqual?: (distinct: number) => Effect.Effect<unknown>
) =>
  row("progress", spec.name, Effect.gen(function*() {
    const comparison = yield* compareLiveness(spec, {
      stop: aborted(signal),
      onProgress: ({ distinct }) => Effect.sync(() => onProgress(tlcProgress(`liveness in ${spec.name}`, distinct)))
    })
    const { calm, chaos, complete } = comparison.typescript
    const [fault] = livenessFaults(comparison)
    if (signal.aborted) return { status: "stopped", found: "interrupted" }
    if (fault === undefined && onEqual !== undefined) yield* onEqual(comparison.tlc.distinct)
    if (fault === undefined) return { status: "ran", compared: "counts", found: `${grouped(chaos)} states, then ${grouped(calm)} with a stable network; TLC agrees` }
    const undecided = !complete || comparison.tlc.outcome === "stopped"
    return { status: undecided ? "undecided" : "failed", found: fault, detail: `lockstep equal ${spec.name} --liveness` }
  }))

/** The explorer alone: what TLC has no time for, or can't do here. */
export const progressAloneRow = (specs: ReadonlyArray<RaftSpec>, { onProgress, signal }: SuiteOptions) =>
  row("progress", "other models, explorer only", Effect.promise(async () => {
    let [calm, pinned] = [0, 0]
    const missed = new Set<string>()
    const stale = specs.filter((spec) => hasStaleLivenessPin(spec))
    for (const spec of specs) {
      onProgress(`liveness in ${spec.name}`)
      const found = await exploreLiveness(spec, { signal })
      if (signal.aborted) return { status: "stopped" as const, found: "interrupted" }
      const expected = stale.includes(spec) ? undefined : spec.liveness?.distinct
      const faults = [
        ...livenessViolations(found),
        ...(expected === undefined || expected === found.chaos + found.calm ? [] : [`${expected} states are pinned`])
      ]
      if (faults.length > 0) {
        return {
          status: found.complete ? "failed" as const : "undecided" as const,
          found: `${spec.name}: ${faults[0]}`,
          detail: `lockstep explore ${spec.name} --liveness`
        }
      }
      calm += found.calm
      if (expected !== undefined) pinned++
      for (const name of found.missed) missed.add(name)
    }
    const never = livenessProperties.filter(({ name }) => !missed.has(name)).map(({ name }) => name)
    if (never.length === 0 && stale.length > 0) {
      const found = `stale liveness pins: ${stale.map(({ name }) => name).join(", ")}`
      return { status: "undecided" as const, found, detail: renewCommand }
    }
    return never.length === 0
      ? { status: "ran" as const, found: `${specs.length} models, ${grouped(calm)} states with a stable network; ${pinned} as pinned` }
      : { status: "failed" as const, found: `vacuous in every model: ${never.join(", ")}` }
  }))
