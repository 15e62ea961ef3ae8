/** What a layer contributes to the text of a counterexample. `W` is the state of its only actor. */
import type { AnyWorld } from "../scenarios/runner/ModelRunLayers.ts"
import type { Transition } from "../scenarios/steps/Wording.ts"

/** A step of a counterexample. `action` and `of` are empty if the code has no such step. */
export interface Step<W> extends Transition<W> {
  /** For a delivery: `before`, with only the delivered message in the network. */
  readonly alone?: W
  /** The messages that the step sends, in a layer whose network is outside `W`. */
  readonly sends?: ReadonlyArray<unknown>
  /** The input of the action, such as a client's values. */
  readonly args?: unknown
}

/** A counterexample. Without any step, `before` and `after` are both the first state. */
export interface Run<W> extends Step<W> {
  /** All steps. The fields of the last one are also those of the run. */
  readonly steps: ReadonlyArray<Step<W>>
  /** The last world, with all of its actors. */
  readonly world: AnyWorld
}

/** The first state, and the state after each step. */
export const statesOf = <W>(run: Run<W>): ReadonlyArray<W> => [...run.steps.map(({ before }) => before), run.after]

/** Sentences without their full stops. An entry `false` stands for a sentence that does not apply. */
export type Sentences = ReadonlyArray<string | false>

export interface Explainer<W> {
  /** A state. Default: its lines in the notation of scenarios. */
  readonly state?: (world: W) => Sentences
  /** A step's sentence, where it can say more than the one that the playground shows. */
  readonly sentence?: (step: Step<W>) => string | undefined
  /** What a step changes. Default: what is new in the text of the state. */
  readonly effects?: (step: Step<W>) => Sentences
  /** By property: the values that violate it. Each function gets only runs whose end violates its property. */
  readonly faults: Readonly<Record<string, (run: Run<W>) => Sentences>>
}
