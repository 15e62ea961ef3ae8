/** Defines a user's state machine. */
import { problemOf } from "./machine/problemOf.ts"
import type { ApplyContext, StateMachine } from "./machine/StateMachine.ts"

export type { ApplyContext, StateMachine }

/** The Schemas alone determine the types of states and commands. */
export interface MachineDefinition<State, Command, Result>
  extends Omit<StateMachine<State, Command, Result>, "apply" | "initial">
{
  readonly initial: NoInfer<State>
  readonly apply: (
    state: NoInfer<State>,
    command: NoInfer<Command>,
    context: ApplyContext
  ) => readonly [NoInfer<State>, Result]
}

/** Defines a state machine. Throws a `TypeError` if the definition is not valid. */
export const defineMachine = <State, Command, Result>(
  definition: MachineDefinition<State, Command, Result>
): StateMachine<State, Command, Result> => {
  const problem = problemOf(definition)
  if (problem !== undefined) throw new TypeError(`defineMachine: ${problem}`)
  return Object.freeze({ ...definition })
}
