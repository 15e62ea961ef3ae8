/**
 * A search explores only the first object of a state. This audit compares it with the objects that other steps make,
 * for a sample of the states: they may differ in aliases, order or duplicates.
 */
import type { PlainState, PlainStep } from "../twin/index.ts"
import { dependsOnPath } from "../twin/PlainTwin.ts"
import { Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"
import { areEqual } from "./Hashed.ts"

/** One state in so many is sampled. The latest `keptSamples` are compared with up to `comparisons` other objects. */
export const statesPerSample = 256
const [keptSamples, comparisons] = [1000, 4]

export class PathAudit<S extends object> {
  private readonly checks: Checks<S>
  /** By a state's row: the digest of each function's result, and the labels of the steps that were compared. */
  private readonly samples = new Map<string, { readonly results: Int32Array; readonly labels: Set<number> }>()

  constructor(checks: Checks<S>) {
    this.checks = checks
  }

  /** `isNew`: this is the state's first object. */
  visit(state: PlainStep<S>, isNew: boolean): void {
    const { checks: { ofStates, plain }, samples } = this
    const key = state.row.join()
    if (isNew) {
      if (samples.size === keptSamples) samples.delete(samples.keys().next().value!)
      samples.set(key, { results: this.resultsIn(state), labels: new Set() })
      return
    }
    const sample = samples.get(key)
    if (sample === undefined || sample.labels.size === comparisons || sample.labels.has(state.label)) return
    sample.labels.add(state.label)
    const odd = this.resultsIn(state).findIndex((result, k) => result !== sample.results[k])
    if (odd >= 0) throw dependsOnPath(ofStates[odd]?.name ?? `action ${plain.callers[odd - ofStates.length]!.name}`)
  }

  private resultsIn(state: PlainState<S>): Int32Array {
    const { checks } = this
    const orThrows = (evaluate: () => number): number => {
      try {
        return evaluate()
      } catch (error) {
        if (error instanceof Violated) return -1
        throw error
      }
    }
    const digestOf = (to: PlainStep<S>): number => {
      if (!areEqual(state, to)) checks.step(state, to)
      return to.row.reduce((digest, word) => Math.imul(digest, 0x9e3779b1) + word | 0, to.label)
    }
    const sumOf = (steps: ReadonlyArray<PlainStep<S>>): number =>
      new Set(steps.map(digestOf)).values().reduce((sum, digest) => sum + digest | 0, 0)
    const results = Int32Array.of(
      ...checks.ofStates.map((observer) => orThrows(() => Number(checks.test(observer, state.object)))),
      ...checks.plain.callers.map((_, action) =>
        orThrows(() => checks.isWithin(state) ? sumOf(checks.stepsOf(action, state)) : 0)
      )
    )
    checks.plain.refuseChanges(state)
    return results
  }
}
