/**
 * A sample of a module's states and steps. It follows each action in turn from the newest states, so it reaches the
 * deep states and rare actions that a breadth-first search of the same size would miss.
 */
import { stepOf } from "../finding/index.ts"
import type { Watch } from "../finding/index.ts"
import type { Edge, Spec } from "../spec/index.ts"
import { valueOf } from "../values/index.ts"

export type Variables = Readonly<Record<string, unknown>>

export interface Call {
  readonly from: Variables
  readonly args: ReadonlyArray<unknown>
}

export interface Sample {
  readonly init: ReadonlyArray<Variables>
  readonly states: ReadonlyArray<Variables>
  /** By action. */
  readonly calls: ReadonlyMap<string, ReadonlyArray<Call>>
  /** Whether these are all states within the constraint. */
  readonly isComplete: boolean
}

const mostExpanded = 2000
const mostStates = 30_000
/** In each round, so many of the newest and of the oldest targets of each action are expanded. */
const perAction = 4

const variablesOf = (state: number): Variables => valueOf(state) as Variables

/** A limit ends the sampling early. The result is undefined if that happens before the initial states are known. */
export const sample = async (spec: Spec, names: ReadonlyArray<string>, watch: Watch): Promise<Sample | undefined> => {
  const seen = new Set<number>()
  const waiting = new Map<string, Array<number>>()
  const calls = new Map<string, Array<Call>>()
  const counts = () => ({ states: seen.size })
  const meet = (action: string, { inside, to }: Edge): void => {
    if (inside && !seen.has(to)) waiting.getOrInsert(action, []).push(to)
    seen.add(to)
  }

  const initial = await watch.race(spec.init(), counts)
  if ("stopped" in initial) return undefined
  for (const edge of initial.value) meet("", edge)
  const init = [...seen].map(variablesOf)
  let isComplete = false
  for (let expanded = 0; expanded < mostExpanded && seen.size < init.length + mostStates;) {
    const batch = [...waiting.values()].flatMap((list) => [...list.splice(-perAction), ...list.splice(0, perAction)])
    isComplete = batch.length === 0
    if (isComplete || await watch.check(counts()) !== undefined) break
    const reply = await watch.race(spec.next(batch, { names }), counts)
    if ("stopped" in reply) break
    for (const [index, edges] of reply.value.entries()) {
      for (const edge of edges) {
        const { action, args, state } = stepOf(edge.label, variablesOf(batch[index]!))
        calls.getOrInsert(action, []).push({ from: state, args })
        meet(action, edge)
      }
    }
    expanded += batch.length
  }
  return { init, states: [...seen].map(variablesOf), calls, isComplete }
}
