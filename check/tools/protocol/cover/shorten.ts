/** Replays a failure along shorter paths, each on a new instance. */
import { Stopped } from "../finding/Budget.ts"
import type { Coverage } from "./Coverage.ts"
import { actionOf, shortestPath } from "./Graph.ts"
import type { Path } from "./Graph.ts"
import type { Failure, Runner } from "./Runner.ts"

/** The number of replays for each of the two methods. */
const maxReplays = 200

export interface Shortened {
  readonly failure: Failure
  /** The failing call has succeeded in the same state of the specification, after a shorter path. */
  readonly dependsOnHistory: boolean
}

export const shorten = async <Instance>(
  runner: Runner<Instance>,
  coverage: Coverage,
  first: Failure
): Promise<Shortened> => {
  let failure = first
  let dependsOnHistory = false
  /** Whether the path fails, and is shorter than the best. */
  const improves = async ({ init, labels }: Path): Promise<boolean> => {
    if (labels.length >= failure.visits.length) return false
    let next = 0
    const found = await runner.run(init, (states) => {
      const label = labels[next++]
      return label !== undefined && coverage.canCall(states, label) ? label : undefined
    })
    failure = found ?? failure
    return found !== undefined
  }
  const callIn = (state: number, label: number): Path => {
    const { init, labels } = shortestPath(coverage.graph, state)
    return { init, labels: [...labels, label] }
  }

  if (first.label < 0) return { failure, dependsOnHistory }
  try {
    const direct = callIn(first.state, first.label)
    dependsOnHistory = direct.labels.length < first.visits.length && !await improves(direct)
    // The same action often fails closer to the start.
    for (const [state, label] of callsOf(coverage, actionOf(first.label)).take(maxReplays)) {
      if (!await improves(callIn(state, label))) continue
      dependsOnHistory = false
      break
    }
    let cuts = cutsOf(failure)
    for (let replays = 0; replays < maxReplays; replays++) {
      const { value: path } = cuts.next()
      if (path === undefined) break
      if (await improves(path)) cuts = cutsOf(failure)
    }
  } catch (error) {
    // A limit ends the replays, and the violation stands.
    if (!(error instanceof Stopped)) throw error
  }
  return { failure, dependsOnHistory }
}

/** The calls of one action, in breadth-first order. */
function* callsOf(coverage: Coverage, action: string): Generator<readonly [state: number, label: number]> {
  for (const state of coverage.graph.keys()) {
    for (const label of coverage.callsAt([state])) if (actionOf(label) === action) yield [state, label]
  }
}

/** The failing run without one of its cycles, the longest first, and then without one call. A refusal is a cycle. */
function* cutsOf({ label, visits }: Failure): Generator<Path, undefined> {
  const labels = [...visits.slice(1).map((visit) => visit.label), label]
  const cycles = [...Map.groupBy(visits.keys(), (k) => visits[k]!.states.join()).values()].flatMap((returns) =>
    returns.slice(1).flatMap((end, k) => (k === 0 ? [k] : [0, k]).map((at) => ({ start: returns[at]!, end })))
  )
  cycles.sort((a, b) => b.end - b.start - (a.end - a.start))
  const calls = labels.slice(0, -1).map((_, start) => ({ start, end: start + 1 }))
  for (const { end, start } of [...cycles, ...calls]) {
    yield { init: visits[0]!.states[0]!, labels: labels.toSpliced(start, end - start) }
  }
}
