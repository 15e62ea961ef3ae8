/** Defines a user's state machine. */
import type * as Schema from "effect/Schema"
import type { StandardSchemaV1 } from "effect/StandardSchema"
import { problemOf } from "./machine/problemOf.ts"
import { fromStandard, isStandard } from "./machine/standardSchema.ts"
import type { AnyMachine, ApplyContext, StateMachine, States } from "./machine/StateMachine.ts"
import type { CoversOldResults, MigratesOrKeepsItsState, UnknownFields, UpgradeFields } from "./machine/Succession.ts"

export type { ApplyContext, StateMachine }

/** With `NoInfer` around a whole function, the literals in a returned state keep their types. */
type Apply<State, Command, Pair> =
  & NoInfer<(state: State, command: Command, context: ApplyContext) => readonly [State, unknown]>
  & ((state: NoInfer<State>, command: NoInfer<Command>, context: ApplyContext) => Pair)

/** The Schemas alone determine the types of states and commands. */
export interface MachineDefinition<State, Command, Result, OldState = any, Older extends States = States>
  extends Omit<StateMachine<State, Command, Result>, "apply" | "command" | "initial" | "migrate" | "previous">
{
  /**
   * An Effect Schema, or any Standard Schema, such as zod's. `submit` and `apply` both have its output type. A Standard
   * Schema must be synchronous and deterministic. `submit` refuses a command that it would transform, strip or complete.
   */
  readonly command: Schema.Codec<Command, unknown> | StandardSchemaV1<unknown, Command>
  /** The machine of the version in production, unchanged. It applies all entries from before the upgrade. */
  readonly previous?: StateMachine<OldState, any, any, Older>
  /** Converts a state of `previous`; by default, the state stays as it is. The rules for `apply` hold here too. */
  readonly migrate?: NoInfer<(oldState: OldState) => State>
  readonly initial: NoInfer<State>
  readonly apply: Apply<State, Command, readonly [NoInfer<State>, Result]>
}

/** Defines a state machine. Throws a `TypeError` if the definition is not valid. */
export function defineMachine<
  State,
  Command,
  Result,
  OldState = any,
  Older extends States = States,
  Given = UnknownFields
>(
  definition:
    & MachineDefinition<State, Command, Result, OldState, Older>
    & UpgradeFields<Given>
    & NoInfer<MigratesOrKeepsItsState<OldState, State, Given>>
    & NoInfer<CoversOldResults<Given, Command, Result>>
): StateMachine<State, Command, Result, readonly [OldState, ...Older]>
// The compiler explains a mistake by the last overload, so this one accepts `result` too.
/** Defines a state machine whose result is the union of what the branches of `apply` return. */
export function defineMachine<
  State,
  Command,
  Pair extends readonly [State, Declared],
  OldState = any,
  Older extends States = States,
  Given = UnknownFields,
  Declared = unknown
>(
  definition:
    & Omit<MachineDefinition<State, Command, unknown, OldState, Older>, "apply" | "result">
    & { readonly result?: Schema.Codec<Declared, unknown>; readonly apply: Apply<State, Command, Pair> }
    & UpgradeFields<Given>
    & NoInfer<MigratesOrKeepsItsState<OldState, State, Given>>
    & NoInfer<CoversOldResults<Given, Command, Pair[1]>>
): StateMachine<State, Command, Pair[1], readonly [OldState, ...Older]>
export function defineMachine(definition: Omit<MachineDefinition<any, any, any>, "apply">): AnyMachine {
  const command = definition?.command
  const machine = (isStandard(command) ? { ...definition, command: fromStandard(command) } : definition) as AnyMachine
  const problem = problemOf(machine)
  if (problem !== undefined) throw new TypeError(`defineMachine: ${problem}`)
  return Object.freeze({ ...machine })
}
