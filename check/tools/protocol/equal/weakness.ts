/** Searches altered states for one in which the module's predicate is false and the twin's is true. */
import { runInNewContext } from "node:vm"
import { Random } from "../../support/Random.ts"
import type { Subject } from "../spec/index.ts"
import type { Machine } from "../twin/index.ts"
import { apart } from "../values/apart.ts"
import { same } from "../values/index.ts"
import { altered } from "./altered.ts"
import type { Pair } from "./Pairs.ts"
import type { Projection } from "./Projection.ts"

const samples = 1000
const mostChanges = 6
/** A function that ends in every reachable state need not end in others. */
const patienceMs = 10_000

interface Side<S> {
  readonly state: S
  readonly spec: number
}

/** A reachable state, and an altered copy of it. */
export interface Probe<S> {
  readonly before: Side<S>
  readonly after: Side<S>
}

/** The items for which `call` returns, with its results; undefined if the calls take too long. */
const attempts = <T, R>(items: ReadonlyArray<T>, call: (item: T) => R): ReadonlyArray<R> | undefined => {
  const run = (): ReadonlyArray<R> =>
    items.flatMap((item) => {
      try {
        return [call(item)]
      } catch {
        // The user's functions need not accept an unreachable state.
        return []
      }
    })
  try {
    return runInNewContext("run()", { run }, { timeout: patienceMs }) as ReadonlyArray<R>
  } catch {
    return undefined
  }
}

/** The same probes in every run. Half of them start from the deeper half of the search, where states hold more. */
export const probesOf = <S extends object>(
  pairs: ReadonlyArray<Pair>,
  code: Machine<S>,
  projection: Projection<S>
): ReadonlyArray<Probe<S>> => {
  const random = new Random(1)
  const pick = (): Pair => pairs.at(-1 - random.below(Math.ceil(pairs.length / random.of([1, 2]))))!
  const drafts = Array.from({ length: samples }, () => {
    const pair = pick()
    const before = { state: code.state(pair.code), spec: pair.spec }
    let { state } = before
    for (let left = random.below(mostChanges); left >= 0; left--) {
      state = altered(state, code.state(pick().code), random)
    }
    return { before, state }
  })
  const probes = attempts(drafts, ({ before, state }) => {
    const frozen = apart(same(state)) as S
    return { before, after: { state: frozen, spec: projection.ofState(frozen) } }
  })
  const changed = probes?.filter(({ after, before }) => after.spec !== before.spec) ?? []
  return [...new Map(changed.map((probe) => [probe.after.spec, probe])).values()]
}

export const subjectOf = <S>({ after, before }: Probe<S>, kind: "state" | "step"): Subject =>
  kind === "state" ? [after.spec] : [before.spec, after.spec]

/** Of probes that the module's predicate rejects: those in which the twin's has a result, and those that it accepts. */
export const acceptedOf = <S>(
  rejected: ReadonlyArray<Probe<S>>,
  holds: (probe: Probe<S>) => unknown
): { readonly tried: number; readonly accepted: ReadonlyArray<Probe<S>> } => {
  const results = attempts(rejected, (probe) => ({ probe, truth: holds(probe) })) ?? []
  return { tried: results.length, accepted: results.filter(({ truth }) => truth === true).map(({ probe }) => probe) }
}
