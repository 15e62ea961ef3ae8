/** The explorer on a model of millions of states, in `lockstep check --deep`. */
import * as Effect from "effect/Effect"
import { exploreModel } from "../../models/compare/checkModel.ts"
import type { ModelResult } from "../../models/compare/checkModel.ts"
import { modelOf } from "../../models/compare/Layer.ts"
import type { LargeSpec } from "../../models/table/Table.ts"
import { grouped, numbers } from "../../tools/support/figures.ts"
import { thisMachine } from "../../tools/support/lanes.ts"
import type { SuiteOptions } from "./Options.ts"
import { row } from "./Row.ts"
import type { Check, Outcome } from "./Row.ts"

const mib = 2 ** 20

const outcomeOf = (spec: LargeSpec, found: ModelResult): Outcome => {
  const { large, name } = spec
  const { distinct, generated, levels, stopped, violations } = found
  if (violations.length > 0) {
    const names = violations.map((violation) => violation.name).join(", ")
    return {
      status: "failed",
      found: `violated: ${names}`,
      detail: `lockstep explore ${name} --memory ${large.memory}`
    }
  }
  const extent = `after ${grouped(distinct)} states, with no violation within ${levels} steps`
  if (stopped === "aborted") return { status: "stopped", found: `interrupted ${extent}` }
  if (stopped === "memory") return { status: "undecided", found: `memory ran out ${extent}` }
  const shown = modelOf(spec).properties.map((property) => property.name)
  return { status: "ran", found: numbers(found), shown, totals: { states: distinct, transitions: generated } }
}

/** The row is skipped if the model needs more than `memoryBytes`, the memory of the machine. */
export const largeModelRow = (
  spec: LargeSpec,
  { onProgress, signal }: SuiteOptions,
  memoryBytes: number = thisMachine().memoryBytes
): Check<never> =>
  row(
    "large models",
    spec.name,
    Effect.gen(function*() {
      if (spec.large.memory * mib > memoryBytes) {
        const found = `needs ${grouped(spec.large.memory)} MiB of memory, and this machine has ${
          grouped(memoryBytes / mib)
        }`
        return { status: "skipped", found } satisfies Outcome
      }
      const { result } = yield* exploreModel(spec, {
        signal,
        processMemory: memoryBytes,
        onProgress: ({ level, states }) => onProgress(`${spec.name}: level ${level}, ${grouped(states)} states`)
      })
      return outcomeOf(spec, result)
    })
  )
