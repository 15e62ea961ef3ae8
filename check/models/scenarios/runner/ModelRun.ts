/**
 * Runs of any model of the table as scenarios: `model NAME`, then one line for each step. The steps are the explorer's
 * own successors, so every run is a behaviour of the model. This module runs in a browser.
 */
import { canonical } from "../../../tools/explorer/Intern.ts"
import type { Predicate } from "../../../tools/explorer/Model.ts"
import { settled } from "../../../tools/explorer/Naive.ts"
import { choicesIn, transitionOf } from "./ModelRunChoices.ts"
import type { Choice, ModelStep } from "./ModelRunChoices.ts"
import { runLayerOf } from "./ModelRunLayers.ts"
import type { AnyModel, AnyWorld } from "./ModelRunLayers.ts"
import { lineOfSpec, specOfLine } from "./ModelRunSetup.ts"
import { actionSentences } from "../steps/sentences.ts"
import type { Around } from "../story/Moment.ts"
import type { ModelSpec } from "../../table/Table.ts"

export type { Choice, ModelStep }

export interface ModelMoment {
  readonly kind: "model"
  readonly parent?: ModelMoment
  /** The number of steps since the first moment. */
  readonly depth: number
  /** The command that leads here from `parent`; empty for the first moment. */
  readonly line: string
  /** The properties violated so far, in the order of their first violation. */
  readonly violated: ReadonlyArray<string>
  /** The lines given to `beginModel`. */
  readonly setup: ReadonlyArray<string>
  /** The mutant that the setup names. The caller loads its rules. */
  readonly mutant?: string
  readonly spec: ModelSpec
  readonly world: AnyWorld
  readonly step?: ModelStep
}

/** The explorer's model. To search from a moment, replace its `root` by the moment's `world`. */
export const modelOfRun = (spec: ModelSpec): AnyModel => runLayerOf(spec).model

/** Whether a property holds in a world, and of the step that leads to it. */
export const holds = (property: Predicate<unknown, unknown, unknown>, world: AnyWorld, step?: ModelStep): boolean => {
  switch (property.reads) {
    case "step":
      return step === undefined || step.ignored || property.holds(step)
    case "message":
      return world.messages.every(property.holds)
    case "actors":
      return property.holds(world.actors, world.ghost)
    case "world":
      return property.holds(world)
  }
}

const violatedIn = (spec: ModelSpec, world: AnyWorld, step?: ModelStep): ReadonlyArray<string> =>
  modelOfRun(spec).properties.filter((property) => !holds(property, world, step)).map(({ name }) => name)

const firstMoment = (spec: ModelSpec, setup: ReadonlyArray<string>): ModelMoment => {
  const world = settled(modelOfRun(spec), modelOfRun(spec).root)
  return { kind: "model", depth: 0, line: "", violated: violatedIn(spec, world), setup, spec, world }
}

/** The first moment of a run. `setup` has one `model` line and may have a `mutant` line. Throws a one-line error. */
export const beginModel = (setup: ReadonlyArray<string>): ModelMoment => {
  const [line = "model", surplus] = setup.filter((one) => !/^mutant\s/.test(one))
  const stray = /^model(\s|$)/.test(line) ? surplus : line
  if (stray !== undefined) throw new Error(`"${stray}" does not apply to a model; write: model NAME SETTING=VALUE`)
  const spec = specOfLine(line)
  const mutant = setup.find((one) => /^mutant\s/.test(one))?.split(/\s+/)[1]
  try {
    return { ...firstMoment(spec, setup), ...mutant === undefined ? {} : { mutant } }
  } catch (error) {
    const reason = (error as Error).message
    throw new Error(`model ${spec.name} cannot start with these settings: ${reason}`, { cause: error })
  }
}

const known = new WeakMap<ModelMoment, ReadonlyArray<Choice>>()

/** The possible steps, including deliveries that change nothing. */
export const stepsOf = (m: ModelMoment): ReadonlyArray<Choice> => {
  if (!known.has(m)) known.set(m, choicesIn(runLayerOf(m.spec), m.world))
  return known.get(m)!
}

/** The lines of the possible steps. */
export const choicesOf = (m: ModelMoment): ReadonlyArray<string> => stepsOf(m).map(({ line }) => line)

const listed = (choices: ReadonlyArray<Choice>): string =>
  choices.slice(0, 8).map(({ line }) => `"${line}"`).join(", ") + (choices.length > 8 ? ", ..." : "")

/** The step whose line is `command`, or the only step whose line begins with the words of `command`. */
const chosen = (m: ModelMoment, command: string): Choice => {
  const words = command.trim().split(/\s+/)
  const [all, wanted] = [stepsOf(m), words.join(" ")]
  const exact = all.filter(({ line }) => line === wanted)
  const matching = exact.length > 0 ? exact : all.filter(({ line }) => line.startsWith(`${wanted} `))
  if (matching.length === 1) return matching[0]!
  if (matching.length > 1) throw new Error(`"${wanted}" matches several steps: ${listed(matching)}`)
  const alike = all.filter(({ line }) => line.startsWith(`${words[0]} `))
  const possible = all.length === 0 ? "no step is" : `possible: ${listed(alike.length > 0 ? alike : all)}`
  const initial = modelOfRun(m.spec).root.left
  const spent = Object.keys(initial).filter((name) => initial[name]! > 0 && m.world.left[name] === 0)
  const budgets = spent.length === 0 ? "" : ` (budgets used up: ${spent.join(", ")})`
  throw new Error(`"${wanted}" is not possible in this state of model ${m.spec.name}${budgets}; ${possible}`)
}

/** A function that calls the rules of one step again, on a copy of the state: models cache results by identity. */
const repetition = ({ spec }: ModelMoment, step: ModelStep): () => unknown => {
  const { model, wording } = runLayerOf(spec)
  const before = structuredClone(step.alone ?? step.before)
  const action = step.message === undefined
    ? () => model.actions.find(({ name }) => name === step.label)!.outcomes(before)
    : () => model.handle(before, step.message)
  return wording?.repetition?.(transitionOf(step), action) ?? action
}

const after = (m: ModelMoment, { line, step, world }: Choice): ModelMoment => {
  const violated = [...new Set([...m.violated, ...violatedIn(m.spec, world, step)])]
  return { ...m, parent: m, depth: m.depth + 1, line, violated, world, step }
}

/** The moment after one step; `around` wraps only that step's rule calls. Throws a one-line error that says why not. */
export const stepModel = (m: ModelMoment, command: string, around?: Around): ModelMoment => {
  const choice = chosen(m, command)
  around?.(repetition(m, choice.step))
  return after(m, choice)
}

/** The state as text. No line ends with a space, because a scenario file does not keep one. */
export const stateLinesOf = ({ spec, world }: ModelMoment): ReadonlyArray<string> =>
  runLayerOf(spec).lines(world).map((line) => line.trimEnd())

/** The lines of the state that the last step removed and added. */
export const changesOf = (m: ModelMoment): Readonly<Record<"removed" | "added", ReadonlyArray<string>>> => {
  const [old, now] = [stateLinesOf(m.parent ?? m), stateLinesOf(m)]
  return { removed: old.filter((line) => !now.includes(line)), added: now.filter((line) => !old.includes(line)) }
}

/** A step of this model in a sentence, without a full stop. */
export const describeChoice = (spec: ModelSpec, step: ModelStep): string => {
  const { messageText, wording } = runLayerOf(spec)
  if (wording !== undefined) return wording.sentence(transitionOf(step), step.alone)
  if (step.message !== undefined) return `${step.actor} receives the message ${messageText!(step.message)}`
  return actionSentences[spec.layer]![transitionOf(step).action]!.replace("%", step.actor)
}

/** The last step in a sentence, without a full stop. */
export const describeModelStep = ({ spec, step }: ModelMoment): string =>
  step === undefined ? `The start of model ${spec.name}` : describeChoice(spec, step)

const stateText = (world: AnyWorld): string =>
  canonical({ ...world, messages: [...new Set(world.messages.map(canonical))].sort() })

/** The lines that lead from `m`, whose state is `worlds[0]`, through `worlds`, up to a step that the code lacks. */
export const linesOfBehaviour = (m: ModelMoment, worlds: ReadonlyArray<AnyWorld>): ReadonlyArray<string> => {
  const lines: Array<string> = []
  let at = m
  for (const text of worlds.slice(1).map(stateText)) {
    const choice = stepsOf(at).find(({ step, world }) => !step.ignored && stateText(world) === text)
    if (choice === undefined) break
    lines.push(choice.line)
    at = after(at, choice)
  }
  return lines
}

/** A scenario without output that replays a behaviour from the model's first state. `title` becomes its comment. */
export const scenarioOfBehaviour = (spec: ModelSpec, worlds: ReadonlyArray<AnyWorld>, title?: string): string => {
  const lines = linesOfBehaviour(firstMoment(spec, []), worlds)
  const gap = lines.length < worlds.length - 1 ? ` Step ${lines.length + 1} is not a step of the TypeScript code.` : ""
  const comment = `${title ?? ""}${gap}`.trim()
  return [...comment === "" ? [] : [`# ${comment}`], lineOfSpec(spec), ...lines, ""].join("\n")
}
