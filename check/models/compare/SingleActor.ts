/** Models whose global state is a single actor, and the replay of TLC's behaviours in those models. */
import type { LocalStep, Model, Predicate, World } from "../../tools/explorer/Model.ts"
import { successors } from "../../tools/explorer/Naive.ts"
import { textOf } from "../scenarios/runner/FromBehaviour.ts"
import type { Layer } from "./LayerTypes.ts"
import type { Module } from "../table/Module.ts"
import { reduced } from "../table/singleCheck.ts"

/** The step of ours that leads from one world to the next, if any. */
const stepBetween = <A, M, G>(
  model: Model<A, M, G>,
  from: World<A, M, G>,
  to: World<A, M, G>
): LocalStep<A, M> | undefined => successors(model, from).find(({ world }) => textOf(world) === textOf(to))?.step

/** `Layer.refuted`. */
export const refuted = <A, M, G>(
  model: Model<A, M, G>,
  worlds: ReadonlyArray<World<A, M, G>>,
  property: string
): string | undefined => {
  const steps = worlds.slice(1).map((world, n) => stepBetween(model, worlds[n]!, world))
  const missing = steps.indexOf(undefined)
  if (missing >= 0) return `step ${missing + 1} is not a step of the code`
  const predicate = model.properties.find(({ name }) => name === property)
  const last = worlds.at(-1)!
  const holds = predicate?.reads === "step"
    ? predicate.holds(steps.at(-1)!)
    : predicate?.reads === "world"
    ? predicate.holds(last)
    : predicate?.reads === "actors" && predicate.holds(last.actors, last.ghost)
  return holds ? "the property holds" : undefined
}

/** What such a layer is made of; `linesOf` shows a world to people. */
interface OneActorLayer<A> {
  readonly model: Model<A, never, null>
  readonly sometimes: ReadonlyMap<string, Predicate<A, never, null>>
  readonly module: Module
  readonly worldOf: Layer<A, never, null>["worldOf"]
  readonly linesOf: (world: A) => ReadonlyArray<string>
}

const leftLines = ({ left }: World<unknown, never, null>): ReadonlyArray<string> =>
  Object.entries(left).map(([budget, n]) => `${budget} left: ${n}`)

export const oneActorLayer = <A>(
  { linesOf, model, module, sometimes, worldOf }: OneActorLayer<A>
): Layer<A, never, null> => ({
  model,
  reduced: (name) => reduced(model, sometimes, name),
  module,
  edgeLabel: (label) => label,
  worldOf,
  actorText: (world) => linesOf(world).join("; "),
  messageText: () => "",
  worldLines: (world) => [...linesOf(world.actors[0]!), ...leftLines(world)],
  refuted: (worlds, property) => refuted(model, worlds, property)
})
