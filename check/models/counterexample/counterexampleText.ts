/** A counterexample of any model as text: the property's sentence, a sentence for each step, and what is wrong. */
import { toldText } from "../compare/RaftLayer.ts"
import type { RaftWorld } from "../families/RaftModel.ts"
import { fromBehaviour, textOf } from "../scenarios/runner/FromBehaviour.ts"
import { describeChoice } from "../scenarios/runner/ModelRun.ts"
import { choicesIn, transitionOf } from "../scenarios/runner/ModelRunChoices.ts"
import type { ModelStep } from "../scenarios/runner/ModelRunChoices.ts"
import { runLayerOf } from "../scenarios/runner/ModelRunLayers.ts"
import type { AnyWorld } from "../scenarios/runner/ModelRunLayers.ts"
import { invariantTexts } from "../table/invariantTexts.ts"
import type { ModelSpec } from "../table/Table.ts"
import type { Run, Sentences, Step } from "./Explainer.ts"
import { explainerOf } from "./explainers.ts"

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
    : { ...transitionOf(step), alone: step.alone }

const runOf = (first: AnyWorld, edges: ReadonlyArray<Edge>): Run<unknown> => {
  const steps = edges.map(stepOf)
  return { ...steps.at(-1) ?? stepOf({ from: first, to: first, step: undefined }), steps }
}

const finished = (sentences: Sentences): ReadonlyArray<string> =>
  sentences.filter((sentence) => sentence !== false).map((sentence) => `${sentence}.`)

const indented = (lines: ReadonlyArray<string>, depth: number): ReadonlyArray<string> =>
  lines.map((line) => " ".repeat(depth) + line)

const stepLines = (spec: ModelSpec, edge: Edge, n: number): ReadonlyArray<string> => {
  const [{ lines }, { effects }, { from, step, to }] = [runLayerOf(spec), explainerOf(spec), edge]
  const sentence = step === undefined ? "The TypeScript code has no step to this state" : describeChoice(spec, step)
  const old = lines(from)
  const details = step === undefined || effects === undefined
    ? lines(to).filter((line) => !old.includes(line))
    : finished(effects(stepOf(edge)))
  return [`${String(n + 1).padStart(3)}. ${sentence}.`, ...indented(details, 7)]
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
    return toldText({ ...told, story: { ...told.story, title: heading } })
  }
  const [first, edges, { faults, start }] = [worlds[0]!, edgesOf(spec, worlds, property), explainerOf(spec)]
  const wrong = finished(faults[property]?.(runOf(first, edges)) ?? [])
  return [
    heading,
    "",
    "At the start:",
    ...indented(start === undefined ? runLayerOf(spec).lines(first) : finished(start(first.actors[0])), 2),
    ...edges.length === 0 ? [] : ["", "Steps:", ...edges.flatMap((edge, n) => stepLines(spec, edge, n))],
    ...wrong.length === 0 ? [] : ["", "What is wrong:", ...indented(wrong, 2)]
  ].join("\n")
}
