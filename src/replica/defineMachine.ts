/** Defines a user's state machine. */
import { problemOf } from "./machine/problemOf.ts"
import type { ApplyContext, StateMachine } from "./machine/StateMachine.ts"

export type { ApplyContext, StateMachine }

/** The Schemas alone determine the types of states and commands. */
export interface MachineDefinition<State, Command, Result, OldState = any>
  extends Omit<StateMachine<State, Command, Result>, "apply" | "initial" | "migrate" | "previous">
{
  /** The machine of the version in production, unchanged. It applies all entries from before the upgrade. */
  readonly previous?: StateMachine<OldState, any, any>
  /** Converts a state of `previous`; by default, the state stays as it is. The rules for `apply` hold here too. */
  readonly migrate?: (oldState: NoInfer<OldState>) => NoInfer<State>
  readonly initial: NoInfer<State>
  readonly apply: (
    state: NoInfer<State>,
    command: NoInfer<Command>,
    context: ApplyContext
  ) => readonly [NoInfer<State>, Result]
}

/** Defines a state machine. Throws a `TypeError` if the definition is not valid. */
export const defineMachine = <State, Command, Result, OldState = any>(
  definition: MachineDefinition<State, Command, Result, OldState>
): StateMachine<State, Command, Result> => {
  const problem = problemOf(definition)
  if (problem !== undefined) throw new TypeError(`defineMachine: ${problem}`)
  return Object.freeze({ ...definition })
}
