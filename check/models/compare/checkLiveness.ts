/**
 * Progress in a model (spec/Liveness.tla), by the explorer and by TLC: whether what must come after the chaos comes, and
 * stays.
 */
import * as Effect from "effect/Effect"
import { livenessNames, withinHorizon } from "../raft/Liveness.ts"
import type { TlcResult, TlcRun } from "../../tools/tlc/Tlc.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import { decodeWorld, plain } from "../families/Decode.ts"
import { endlessFrom, exploreCalm, exploreLiveness, livenessViolations } from "../families/exploreLiveness.ts"
import type { Endless, LivenessResult } from "../families/exploreLiveness.ts"
import type { RaftSpec } from "../table/Table.ts"
import { tlcLiveness } from "./TlcModel.ts"

export { exploreLiveness, livenessViolations }
export type { Endless, LivenessResult }

/** What both found. */
export interface LivenessComparison {
  readonly typescript: LivenessResult
  readonly tlc: TlcResult
}

/** Of a model whose progress TLC has checked in seconds. */
const fewStates = 20_000

/** Both. Fails as `tlcLiveness` does. */
export const compareLiveness = Effect.fnUntraced(function*(
  spec: RaftSpec,
  options: Pick<TlcRun, "onProgress" | "stop"> = {}
) {
  const typescript = yield* Effect.promise((signal) => exploreLiveness(spec, { signal }))
  const brief = typescript.chaos + typescript.calm <= fewStates
  const tlc = yield* tlcLiveness(spec, livenessNames, { ...options, brief })
  const comparison: LivenessComparison = { typescript, tlc }
  return comparison
})

/** What is wrong, a line each: in the code, in the specification, or between them. */
export const livenessFaults = ({ tlc, typescript }: LivenessComparison): ReadonlyArray<string> => [
  ...livenessViolations(typescript),
  ...(tlc.outcome === "ok" ? [] : [`TLC ends with ${tlc.outcome} ${tlc.violated ?? tlc.message ?? ""}`.trim()]),
  ...(tlc.graveWarning === undefined ? [] : [`TLC warns: ${tlc.graveWarning}`]),
  ...(tlc.outcome !== "ok" || typescript.violations.length > 0 || tlc.distinct === typescript.chaos + typescript.calm
    ? []
    : [`TLC has ${tlc.distinct} states, TypeScript ${typescript.chaos + typescript.calm}`])
]

/**
 * TLC's counterexample as a behaviour of the TypeScript, step for step; a text says what the TypeScript lacks. `calm` and
 * `started` are variables of spec/Liveness.tla.
 */
export const endlessOf = async (
  spec: RaftSpec,
  name: string,
  { loop, states }: NonNullable<TlcResult["counterexample"]>
): Promise<Endless | string> => {
  const { calm } = await exploreCalm(spec)
  const worlds = states.map(({ variables }) => ({
    world: decodeWorld(variables, spec.settings),
    calm: variables["calm"] === true,
    started: plain(variables["started"]!) as unknown as ReadonlyArray<ServerId>
  }))
  const begins = worlds.findIndex((each) => each.calm)
  if (begins < 0) return "the network never becomes stable"
  const numbers = worlds.slice(begins).map(({ started, world }) =>
    calm.find({ up: world.actors, messages: world.messages, requests: world.left["requests"]!, started })
  )
  const path = [...numbers, ...(loop === undefined ? [] : [numbers[loop - begins]])]
  const edges: Array<number> = []
  for (const [n, number] of path.entries()) {
    if (number === undefined) return `state ${begins + n + 1} is not a state of the TypeScript`
    const before = path[n - 1]
    if (before === undefined || before === number) continue
    const edge = calm.edge(before, number)
    if (edge === undefined) return `the step to state ${begins + n + 1} is not a step of the TypeScript`
    edges.push(edge)
  }
  const repeated = loop === undefined ? [] : path.slice(loop - begins)
  if (name !== withinHorizon && !repeated.some((number) => calm.missing(name)(number!))) {
    return `${name} holds throughout the cycle`
  }
  const stem = edges.length - Math.max(repeated.length - 1, 0)
  const still = repeated.length === 2 && repeated[0] === repeated[1]
  const chaos = worlds.slice(0, begins).map(({ world }) => world)
  return still
    ? endlessFrom(calm, name, chaos, path[0]!, edges, [])
    : endlessFrom(calm, name, chaos, path[0]!, edges.slice(0, stem), edges.slice(stem))
}
