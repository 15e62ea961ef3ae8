// Decides monotonic atomic view, read atomic and causal consistency, for a history that satisfies read committed.
import { RW, stepsOfCycle, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { digraph } from "../graph/Digraph.ts"
import type { Digraph } from "../graph/Digraph.ts"
import type { Placement } from "../graph/Placement.ts"
import type { Definition } from "../history/levels.ts"
import { inferredGraph, seeCauses } from "./causal.ts"
import { causesOf, pathBetween, sortAfter } from "./causes.ts"
import { seeCompleted, seeObserved, seeOwnProcess } from "./direct.ts"
import { accessesOf, Obligations } from "./Obligations.ts"
import type { Obligation } from "./Obligations.ts"

/**
 * A step that rests on an obligation. `RW`: the read missed the write. `WW`: the read returned another write, which must
 * be the later one. Under causal consistency, `path` leads from the writer to the reader.
 */
export interface ObligedStep extends Step, Obligation {
  readonly path: ReadonlyArray<Step> | undefined
}

export const isObliged = (step: Step): step is ObligedStep => "read" in step

/** The steps of a violation, if there is one: a missed write alone, or a cycle. */
export const violationOf = (placement: Placement, { isolation, time }: Definition): ReadonlyArray<Step> | undefined => {
  const { history, owners, patience } = placement
  const accesses = accessesOf(placement)
  const obligations = new Obligations(placement)
  let graph: Digraph | undefined
  const causes = (): Digraph => graph ??= causesOf(placement, accesses, time)

  if (isolation === "causal") seeCauses(placement, accesses, causes(), obligations)
  else seeObserved(placement, accesses, isolation === "read-atomic", obligations)
  if (isolation === "read-atomic" && time !== "none") seeOwnProcess(placement, accesses, obligations)
  if (isolation === "read-atomic" && time === "all") seeCompleted(placement, accesses, obligations)

  const obliged = (step: Step, { read, write }: Obligation): ObligedStep => ({
    ...step,
    read,
    write,
    path: isolation === "causal" ? pathBetween(causes(), history.length, owners[write]!, owners[read]!) : undefined
  })
  const { missed } = obligations
  if (missed !== undefined)
    return [obliged({ from: owners[missed.read]!, to: owners[missed.write]!, kind: RW }, missed)]
  if (obligations.length === 0) return undefined
  const inferred = inferredGraph(placement, obligations)
  if (!sortAfter(causes(), inferred, history.returns.whole().keys(), patience).isCyclic) return undefined

  // Both graphs lead backwards.
  const cycle = stepsOfCycle(union(causes(), inferred), history.length, patience)!
    .map(({ from, kind, to }): Step => ({ from: to, kind, to: from })).toReversed()
  const reasons = new Map(cycle.filter(({ kind }) => kind === WW).map(({ from, to }) => [from, { to, n: -1 }]))
  obligations.orders((first, second, n) => {
    const reason = reasons.get(first)
    if (reason?.to === second && reason.n === -1) reason.n = n
  })
  return cycle.map((step) => step.kind === WW ? obliged(step, obligations.at(reasons.get(step.from)!.n)) : step)
}

const union = (...graphs: ReadonlyArray<Digraph>): Digraph =>
  digraph(graphs[0]!.size, (emit) => {
    for (const { labels, size, starts, targets } of graphs) {
      for (let node = 0; node < size; node++)
        for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) emit(node, targets[edge]!, labels[edge]!)
    }
  })
