/** Functions that upgrade any machine. */
import { defineMachine } from "lockstep/replica"
import type { StateMachine } from "lockstep/replica"

interface Deployment<Before, After> {
  readonly deployed: Before
  readonly next: After
}

export function succeed<S1, C1, R1, S2, C2, R2>(
  { deployed, next }: Deployment<StateMachine<S1, C1, R1>, StateMachine<S2, C2, R2>>,
  convert: (state: S1) => S2
): StateMachine<S2, C2, R2> {
  return defineMachine({ ...next, version: deployed.version + 1, previous: deployed, migrate: convert })
}

export const withWiderState = <S1, S2, C, R>(
  deployed: StateMachine<S1, C, { readonly value: R }>,
  next: StateMachine<S1 | S2, C, { readonly value: R }>
) => defineMachine({ ...next, previous: deployed })

export const withOwnMigration = <S1, S2, C, R1, R2>(
  deployed: StateMachine<S1, C, Array<R1>>,
  next: StateMachine<S2, C, Array<R2>>
) => defineMachine({ ...next, previous: deployed })

export const explicit = <S1, S2, C, R>(deployed: StateMachine<S1, C, R>, next: StateMachine<S2, C, R>) =>
  defineMachine<S2, C, R, S1>({ ...next, previous: deployed, migrate: () => next.initial })

export const toCounter = <S, C, R>(deployed: StateMachine<S, C, R>, next: StateMachine<number, number, number>) =>
  defineMachine({ ...next, previous: deployed, migrate: () => 0 })
