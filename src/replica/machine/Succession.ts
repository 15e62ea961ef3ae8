/**
 * What the compiler demands of a machine that has a `previous`. The demands are unions, because a conditional type
 * would refuse a generic function whose machines have the same types.
 */

/** The old values may well fit a narrower literal or a brand, so the compiler refuses only another shape. */
type Shape<A> = A extends string ? string
  : A extends number ? number
  : A extends boolean ? boolean
  : A extends (...args: never) => unknown ? A
  : A extends ReadonlyArray<infer Item> ? ReadonlyArray<Shape<Item>>
  : { readonly [Key in keyof A]: Shape<A[Key]> }

interface Migrates<OldState, State> {
  readonly previous?: unknown
  readonly migrate: (oldState: OldState) => State
}

interface KeepsItsState<State> {
  readonly previous?: { readonly initial: State } | undefined
}

/** Without `migrate`, a state of `previous` becomes a state of the machine as it is. */
export type MigratesOrKeepsItsState<OldState, State> =
  | KeepsItsState<State>
  | KeepsItsState<Shape<State>>
  | Migrates<OldState, State>

interface ReturnsResultsOfPrevious<Result> {
  readonly previous?: { readonly apply: (...args: never) => readonly [unknown, Result] } | undefined
}

/**
 * Until the group has moved, `submit` returns the results of `previous`. They do no harm if the new machine returns
 * nothing for a caller to use, or shares no command with `previous`.
 */
export type CoversOldResults<OldCommand, Command, Result> =
  | ReturnsResultsOfPrevious<Result>
  | ReturnsResultsOfPrevious<Shape<Result>>
  | ([Result] extends [null | undefined] ? unknown : never)
  | ([Extract<OldCommand, Command> | Extract<Command, OldCommand>] extends [never] ? unknown : never)
