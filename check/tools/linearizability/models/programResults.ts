// What one call of a program's function yields, and what the tests of a program need in order to make such calls.
import type { Operation } from "../history/History.ts"
import type { Json } from "../history/Texts.ts"

export type Outcome<State> = readonly [next: State, output: Json]

/** The outcomes of `oneOf`. The state of an outcome means nothing if the recorded reply rules out its output. */
export class Choice<State> {
  readonly outcomes: ReadonlyArray<Outcome<State>>

  constructor(outcomes: ReadonlyArray<Outcome<State>>) {
    this.outcomes = outcomes
  }
}

export type Result<State> = Outcome<State> | Choice<State>

export const outcomesOf = <State>(result: Result<State>): ReadonlyArray<Outcome<State>> =>
  result instanceof Choice ? result.outcomes : [result]

export interface Subject<State> {
  /** New objects for the arguments of a call, except for those of `dateOf`. */
  readonly argumentsOf: (x: Operation, dateOf?: (text: string) => Date) => ReadonlyArray<unknown>
  /** Whether a date of a state is the object that each equal argument gets. A program may compare it by identity. */
  readonly isSharedDate: (date: Date) => boolean
  readonly call: (state: State, x: Operation, args: ReadonlyArray<unknown>) => Result<State>
  readonly equal: ((a: State, b: State) => boolean) | undefined
}
