/**
 * What the compiler demands of a machine that has a `previous`. Each demand is a union of the ways to meet it, so that
 * the compiler's message names the missing `migrate` or the result that does not fit.
 */
import type { StateMachine } from "./StateMachine.ts"

/** The old values may well fit a narrower literal or a brand, so the compiler refuses only another shape. */
type Shape<A> = A extends string ? string
  : A extends number ? number
  : A extends bigint ? bigint
  : A extends boolean ? boolean
  : A extends (...args: never) => unknown ? (...args: never) => unknown
  : A extends ReadonlyArray<infer Item> ? ReadonlyArray<Shape<Item>>
  : A extends Iterable<infer Item> ? Fields<A> & Iterable<Shape<Item>>
  : A extends object ? Fields<A>
  : A

type Fields<A> = { readonly [Key in keyof A]: Shape<A[Key]> }

/**
 * Accepts a generic function, where the compiler cannot decide whether `Old` fits `New`. The `previous` of a machine
 * has a state of type `any`, which is assignable to an undecided conditional type, but not to `never`.
 */
interface MayFit<Old, New> {
  readonly previous?: { readonly previous?: { readonly initial: [Old] extends [New] ? unknown : never } } | undefined
}

/** Demands nothing, and infers `Given`: these two fields as a definition has them, optional or not. */
export type UpgradeFields<Given> =
  | { readonly [Key in keyof Given & ("migrate" | "previous")]: Given[Key] }
  | object

/** Stands for `Given` in a call with explicit type arguments, where the compiler infers nothing. */
export interface UnknownFields {
  readonly previous?: StateMachine<unknown, unknown, unknown>
  readonly migrate?: unknown
}

type Previous<Given> = Given[keyof Given & "previous"]
type CommandOf<Machine> = Machine extends StateMachine<any, infer Command, any> ? Command : never
type ResultOf<Machine> = Machine extends StateMachine<any, any, infer Result> ? Result : never

interface Migrates<OldState, State> {
  readonly previous?: unknown
  readonly migrate: (oldState: OldState) => State
}

/** A conditional spread of `{ previous, migrate }` makes both fields optional. */
type MigratesConditionally<Given> = "migrate" extends keyof Given ? undefined extends Previous<Given> ? unknown : never
  : never

interface KeepsItsState<State> {
  readonly previous?: { readonly initial: State } | undefined
}

/** Without `migrate`, a state of `previous` becomes a state of the machine as it is. */
export type MigratesOrKeepsItsState<OldState, State, Given> =
  | MayFit<OldState, State>
  | KeepsItsState<Shape<State>>
  | MigratesConditionally<Given>
  | Migrates<OldState, State>

interface ReturnsResultsOfPrevious<Result> {
  readonly previous?: { readonly apply: (...args: never) => readonly [unknown, Result] } | undefined
}

/**
 * Until the group has moved, `submit` returns the results of `previous`. They do no harm if the new machine returns
 * nothing for a caller to use, or shares no command with `previous`.
 */
export type CoversOldResults<Given, Command, Result, OldCommand = CommandOf<Previous<Given>>> =
  | MayFit<ResultOf<Previous<Given>>, Result>
  | ReturnsResultsOfPrevious<Shape<Result>>
  | ([Result] extends [null | undefined] ? unknown : never)
  | ([Extract<OldCommand, Command> | Extract<Command, OldCommand>] extends [never] ? unknown : never)
