/** What the commands about models have in common. */
import * as Effect from "effect/Effect"
import { everyModel } from "../../check/models/table/load.ts"
import { counterexampleText } from "../../check/models/counterexample/counterexampleText.ts"
import { layerOf, modelOf } from "../../check/models/compare/Layer.ts"
import { withProperties } from "../../check/models/compare/searchModels.ts"
import { fromBehaviour, openingSteps } from "../../check/models/scenarios/runner/FromBehaviour.ts"
import { scenarioOfBehaviour } from "../../check/models/scenarios/runner/ModelRun.ts"
import type { AnyWorld } from "../../check/models/scenarios/runner/ModelRunLayers.ts"
import type { RaftWorld } from "../../check/models/families/RaftModel.ts"
import type { ModelSpec } from "../../check/models/table/Table.ts"
import type { ModelResult } from "../../check/models/compare/checkModel.ts"
import { amount } from "../../check/tools/pages/text.ts"
import { badInput } from "./Ending.ts"

/** The model of that name; an unknown one is bad input. */
export const modelNamed = (name: string) => {
  const found = everyModel().find((model) => model.name === name)
  return found === undefined ? Effect.fail(badInput(`no model ${name} in spec/models.json (lockstep models lists them)`)) : Effect.succeed(found)
}

/** The explorer's model, with only the given property if there is one. An unknown property is bad input. */
export const modelWith = Effect.fnUntraced(function*(spec: ModelSpec, property: string | undefined) {
  const model = modelOf(spec)
  if (property === undefined) return model
  const names = model.properties.map(({ name }) => name)
  if (names.includes(property)) return withProperties(model, [property])
  return yield* badInput(`--property ${property}: expected a property of ${spec.name}: ${names.join(", ")}`)
})

export type Violation = ModelResult["violations"][number]

/** The length of a run as its scenario and its page count it: with the opening script of a model of Raft. */
const lengthOf = (spec: ModelSpec, trace: ReadonlyArray<unknown>): string =>
  amount((spec.layer === "raft" ? openingSteps(spec) : 0) + trace.length - 1, "step")

/** One line about a violation. */
export const summary = (spec: ModelSpec, violation: Violation): string => {
  switch (violation.kind) {
    case "property":
      return `violates ${violation.name} after ${lengthOf(spec, violation.trace)}`
    case "crash":
      return `${violation.name} throws after ${lengthOf(spec, violation.trace)}: ${violation.error}`
    case "dead":
      return `Dead prunes a message that still has an effect: at ${violation.actor}, ${JSON.stringify(violation.message)}`
    case "unreached":
      return `never reaches ${violation.name}`
  }
}

const titleOf = (spec: ModelSpec, violation: Violation): string => `${spec.name} ${summary(spec, violation)}`

/** The step that throws, with the place in the rules. The step is taken again, because a result has no stack. */
const crashText = (spec: ModelSpec, violation: Violation): string => {
  if (violation.kind !== "crash" || violation.during === undefined) return ""
  const { actor, label, message } = violation.during
  const model = modelOf(spec)
  const state = violation.trace.at(-1)?.world.actors[model.actors.indexOf(actor)]
  const step = message === undefined ? `takes the step ${label}` : `receives ${JSON.stringify(message)}`
  let place: string | undefined
  try {
    if (message === undefined) for (const action of model.actions) action.outcomes(state)
    else model.handle(state, message)
  } catch (error) {
    const frames = (error as Error).stack?.match(/\bsrc\/[\w/]+\.ts:\d+/g) ?? []
    place = frames.slice(0, 3).join(", called from ")
  }
  return `\n\nThen ${actor} ${step}.\nThat step throws${place ? ` at ${place}` : ""}.`
}

/** What there is to see of a violation. */
export const shown = (spec: ModelSpec, violation: Violation): string =>
  "trace" in violation
    ? counterexampleText(spec, violation.trace.map(({ world }) => world), titleOf(spec, violation), violation.name) + crashText(spec, violation)
    : titleOf(spec, violation)

/** A behaviour as a scenario. Without any world, the scenario leads to the model's initial state. */
export const scenarioOfWorlds = (spec: ModelSpec, behaviour: ReadonlyArray<AnyWorld>, title: string): string => {
  const worlds = behaviour.length > 0 ? behaviour : [layerOf(spec).model.root]
  return spec.layer === "raft"
    ? fromBehaviour(spec, worlds as ReadonlyArray<RaftWorld>, title).text
    : scenarioOfBehaviour(spec, worlds, title)
}

/** The first counterexample as a scenario. Without one, it is the initial state, titled with the terminal's `report`. */
export const scenarioOfViolations = (spec: ModelSpec, violations: ReadonlyArray<Violation>, report: string): string => {
  const first = violations.find((violation) => "trace" in violation)
  const inOneLine = report.trim().replaceAll(/\s*\n\s*/g, " · ")
  return first === undefined
    ? scenarioOfWorlds(spec, [], `The search found no counterexample in ${spec.name}. This is its initial state. The report: ${inOneLine}`)
    : scenarioOfWorlds(spec, first.trace.map(({ world }) => world), `${titleOf(spec, first).replaceAll("\n", " ")}.`)
}
