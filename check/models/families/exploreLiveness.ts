/** Progress in a model (spec/Liveness.tla), by the explorer alone. This module runs in a browser. */
import type { Message } from "../../../src/raft/Message.ts"
import type { Server, ServerId } from "../../../src/raft/Server.ts"
import type { Ghost } from "../../../src/raft/World.ts"
import { explore, nextTask } from "../../tools/explorer/Explore.ts"
import type { Graph } from "../../tools/explorer/Graph.ts"
import type { Lasso } from "../../tools/explorer/Liveness.ts"
import type { LocalStep } from "../../tools/explorer/Model.ts"
import { Calm, livenessNames, withinHorizon } from "../raft/Liveness.ts"
import { raftModel } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import type { RaftSpec } from "../table/Table.ts"

/**
 * Without PreVote, a server that has not heard of a membership change may campaign for ever. A cluster that only grows
 * from one server has no such voter.
 */
export const promisesProgress = ({ change, first, settings }: RaftSpec): boolean =>
  change === undefined || settings.preVote
  || (first?.length === 1 && change.length === 1 && change[0]!.voters.includes(first[0]!))

/** An infinite behaviour that violates a property: worlds of the chaos, then steps of the calm. */
export interface Endless {
  readonly name: string
  readonly chaos: ReadonlyArray<RaftWorld>
  /** Who is gone when the calm begins. */
  readonly gone: ReadonlyArray<ServerId>
  /** Steps once, and then those that repeat for ever; none: nothing happens any more. */
  readonly stem: ReadonlyArray<LocalStep<Server, Message>>
  readonly loop: ReadonlyArray<LocalStep<Server, Message>>
}

export interface LivenessResult {
  readonly model: string
  /** Different worlds of the chaos, and of the calm. */
  readonly chaos: number
  readonly calm: number
  readonly seconds: number
  readonly violations: ReadonlyArray<Endless>
  /** Properties that some world of the calm misses, before they come. Of the others the model says nothing. */
  readonly missed: ReadonlyArray<string>
  /** Every world of chaos and calm was looked at. */
  readonly complete: boolean
}

export interface LivenessOptions {
  readonly signal?: AbortSignal
  /** Of `livenessNames`; all unless told. */
  readonly names?: ReadonlyArray<string>
  /** A search that exceeds the budget is incomplete. */
  readonly budget?: LivenessBudget | undefined
}

export interface LivenessBudget {
  /** The bytes of the explorer's tables for the chaos. */
  readonly memory: number
  /** The states of the calm. */
  readonly states: number
}

const fullBudget: LivenessBudget = { memory: 2 ** 32, states: 2_000_000 }

interface Explored {
  readonly chaos: Graph<Server, Message, Ghost>
  readonly calm: Calm
  /** The world of the chaos after which each of the calm's first worlds begins. */
  readonly origins: ReadonlyArray<number>
  readonly complete: boolean
}

export const exploreCalm = async (
  spec: RaftSpec,
  signal?: AbortSignal,
  { memory, states }: LivenessBudget = fullBudget
): Promise<Explored> => {
  const model = { ...raftModel(spec), properties: [], mustReach: [] }
  const { graph: chaos, result } = await explore(model, { ...(signal && { signal }), memory })
  const { applyAlone, maxTerm, together, values } = spec
  const calm = new Calm({ maxTerm, values, together, applyAlone }, model.actors)
  // The model has no property. A violation means that the search has dropped a message that was not dead.
  const isWhole = result.complete && result.violations.length === 0
  const origins: Array<number> = []
  for (let n = 0; n < chaos.size && isWhole; n++) {
    const { actors, left } = chaos.world(n)
    calm.begin(actors, left["requests"]!)
    while (origins.length < calm.size) origins.push(n)
  }
  let open = isWhole
  while (open && calm.size < states && signal?.aborted !== true) {
    open = calm.explore(5_000)
    await nextTask()
  }
  return { chaos, calm, origins, complete: isWhole && !open }
}

/** What the explorer finds. */
export const exploreLiveness = async (spec: RaftSpec, options: LivenessOptions = {}): Promise<LivenessResult> => {
  const began = performance.now()
  const { budget, names = livenessNames, signal } = options
  const explored = await exploreCalm(spec, signal, budget)
  const { calm, chaos } = explored
  const violations = (explored.complete ? names : []).flatMap((name) => {
    const lasso = calm.violation(name)
    return lasso === undefined ? [] : [endless(explored, name, lasso)]
  })
  // Timers stop at the horizon, so a graph that reaches it establishes no property.
  const complete = explored.complete
    && (violations.length > 0 || names.includes(withinHorizon) || calm.violation(withinHorizon) === undefined)
  return {
    model: spec.name,
    chaos: chaos.size,
    calm: calm.size,
    violations,
    missed: complete
      ? names.filter((name) => name !== withinHorizon && calm.foundBy.some((_, n) => calm.missing(name)(n)))
      : [],
    complete,
    seconds: (performance.now() - began) / 1000
  }
}

const endless = ({ calm, chaos, origins }: Explored, name: string, { loop, start, stem }: Lasso): Endless =>
  endlessFrom(calm, name, chaos.traceTo(origins[start]!).map(({ world }) => world), start, stem, loop)

export const endlessFrom = (
  calm: Calm,
  name: string,
  chaos: ReadonlyArray<RaftWorld>,
  start: number,
  stem: ReadonlyArray<number>,
  loop: ReadonlyArray<number>
): Endless => {
  const up = calm.up(start).map(({ id }) => id)
  const steps = (edges: ReadonlyArray<number>): Endless["stem"] => edges.flatMap((edge) => calm.localStep(edge) ?? [])
  const gone = chaos.at(-1)!.actors.map(({ id }) => id).filter((id) => !up.includes(id))
  return { name, chaos, gone, stem: steps(stem), loop: steps(loop) }
}

/** What is wrong in the code alone, a line each. */
export const livenessViolations = ({ complete, missed, violations }: LivenessResult): ReadonlyArray<string> => [
  ...violations.map(({ name }) => `violates ${name}`),
  ...(complete && missed.length === 0 ? ["vacuous: every goal holds from the start"] : []),
  ...(complete ? [] : ["incomplete"])
]
