/** What a layer contributes to the text of a counterexample. `W` is the state of its only actor. */
import type { Transition } from "../scenarios/steps/Wording.ts"

/** A step of a counterexample. `action` and `of` are empty if the code has no such step. */
export interface Step<W> extends Transition<W> {
  /** For a delivery: `before`, with only the delivered message in the network. */
  readonly alone?: W
}

/** A counterexample. Without any step, `before` and `after` are both the first state. */
export interface Run<W> extends Step<W> {
  /** All steps. The fields of the last one are also those of the run. */
  readonly steps: ReadonlyArray<Step<W>>
}

/** Sentences without their full stops. An entry `false` stands for a sentence that does not apply. */
export type Sentences = ReadonlyArray<string | false>

export interface Explainer<W> {
  /** The first state. Default: the lines of the state. */
  readonly start?: (world: W) => Sentences
  /** What a step changes, beyond its own sentence. Default: the lines of the state that it changes. */
  readonly effects?: (step: Step<W>) => Sentences
  /** By property: the values that violate it at the end of a run. There are none if the property holds. */
  readonly faults: Readonly<Record<string, (run: Run<W>) => Sentences>>
}
