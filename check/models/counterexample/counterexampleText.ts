/** A counterexample of any model as text: the property's sentence, a sentence for each step, and what is wrong. */
import type { RaftWorld } from "../families/RaftModel.ts"
import { fromBehaviour, textOf } from "../scenarios/runner/FromBehaviour.ts"
import { describeChoice, holds } from "../scenarios/runner/ModelRun.ts"
import { choicesIn, transitionOf } from "../scenarios/runner/ModelRunChoices.ts"
import type { ModelStep } from "../scenarios/runner/ModelRunChoices.ts"
import { runLayerOf } from "../scenarios/runner/ModelRunLayers.ts"
import type { AnyWorld } from "../scenarios/runner/ModelRunLayers.ts"
import { invariantTexts } from "../table/invariantTexts.ts"
import type { ModelSpec } from "../table/Table.ts"
import type { Run, Sentences, Step } from "./Explainer.ts"
import { explainerOf } from "./explainers.ts"
import { toldText } from "./toldText.ts"

/** Two consecutive worlds. TLC's counterexample may have a pair between which the code has no step. */
interface Edge {
  readonly from: AnyWorld
  readonly to: AnyWorld
  readonly step: ModelStep | undefined
}

/** Several steps may lead to the same world. One that violates the property is preferred. */
const edgesOf = (spec: ModelSpec, worlds: ReadonlyArray<AnyWorld>, property?: string): ReadonlyArray<Edge> => {
  const layer = runLayerOf(spec)
  const predicate = layer.model.properties.find(({ name }) => name === property)
  return worlds.slice(1).map((to, n) => {
    const [from, wanted] = [worlds[n]!, textOf(to)]
    const steps = choicesIn(layer, from)
      .flatMap(({ step, world }) => !step.ignored && textOf(world) === wanted ? [step] : [])
    return { from, to, step: steps.find((step) => predicate?.reads === "step" && !predicate.holds(step)) ?? steps[0] }
  })
}

const stepOf = ({ from, step, to }: Edge): Step<unknown> =>
  step === undefined
    ? { action: "", of: "", before: from.actors[0], after: to.actors[0] }
    : { ...transitionOf(step), alone: step.alone, sends: step.sends, args: step.args }

const runOf = (first: AnyWorld, edges: ReadonlyArray<Edge>): Run<unknown> => {
  const steps = edges.map(stepOf)
  return {
    ...steps.at(-1) ?? stepOf({ from: first, to: first, step: undefined }),
    steps,
    world: edges.at(-1)?.to ?? first
  }
}

const finished = (sentences: Sentences): ReadonlyArray<string> =>
  sentences.filter((sentence) => sentence !== false).map((sentence) => `${sentence}.`)

const indented = (lines: ReadonlyArray<string>, depth: number): ReadonlyArray<string> =>
  lines.map((line) => " ".repeat(depth) + line)

const stateLines = (spec: ModelSpec, world: AnyWorld): ReadonlyArray<string> => {
  const { state } = explainerOf(spec)
  return state === undefined ? runLayerOf(spec).lines(world) : finished(state(world.actors[0]))
}

const stepLines = (spec: ModelSpec, edge: Edge, n: number): ReadonlyArray<string> => {
  const [{ effects, sentence }, { from, step, to }] = [explainerOf(spec), edge]
  const text = step === undefined
    ? "The TypeScript code has no step to this state"
    : sentence?.(stepOf(edge)) ?? describeChoice(spec, step)
  const old = stateLines(spec, from)
  const details = step === undefined || effects === undefined
    ? stateLines(spec, to).filter((line) => !old.includes(line))
    : finished(effects(stepOf(edge)))
  return [`${String(n + 1).padStart(3)}. ${text}.`, ...indented(details, 7)]
}

/** Nothing is called wrong unless the code's own predicate fails: TLC may have checked a changed specification. */
const faultLines = (
  spec: ModelSpec,
  first: AnyWorld,
  edges: ReadonlyArray<Edge>,
  property: string
): ReadonlyArray<string> => {
  const predicate = runLayerOf(spec).model.properties.find(({ name }) => name === property)
  const run = runOf(first, edges)
  const unnamed = { ...run, actor: "", label: "", message: undefined, sends: [], ignored: edges.length === 0 }
  if (predicate === undefined || holds(predicate, run.world, edges.at(-1)?.step ?? unnamed)) return []
  const faults = finished(explainerOf(spec).faults[property]?.(run) ?? [])
  return faults.length === 0 ? [] : ["", "What is wrong at the end:", ...indented(faults, 2)]
}

/** `worlds[0]` is the model's first state. `title` is one line. `property` is the violated one, if there is one. */
export const counterexampleText = (
  spec: ModelSpec,
  worlds: ReadonlyArray<AnyWorld>,
  title: string,
  property = ""
): string => {
  const meaning = invariantTexts[property]
  const heading = meaning === undefined ? title : `${title}\n${property}: ${meaning}`
  if (spec.layer === "raft") {
    const told = fromBehaviour(spec, worlds as ReadonlyArray<RaftWorld>, title)
    const last = edgesOf(spec, worlds.slice(-2), property)
    return toldText(told, heading, faultLines(spec, worlds.at(-1)!, last, property))
  }
  const [first, edges] = [worlds[0]!, edgesOf(spec, worlds, property)]
  return [
    heading,
    "",
    "At the start:",
    ...indented(stateLines(spec, first), 2),
    ...edges.length === 0 ? [] : ["", "Steps:", ...edges.flatMap((edge, n) => stepLines(spec, edge, n))],
    ...faultLines(spec, first, edges, property)
  ].join("\n")
}
