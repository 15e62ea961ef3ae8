/** A wrapper that names the types of a read, a supervisor, and a backup of a damaged directory. */
import { backUp, Stopped } from "lockstep/replica"
import type { Node, Query, StateMachine, States } from "lockstep/replica"

export const ask = <S, C, R, Earlier extends States, A>(node: Node<S, C, R, Earlier>, query: Query<S, A>): Promise<A> =>
  node.readWithContext(query)

export const shouldRestart = (error: unknown): boolean => error instanceof Stopped && !error.wasRemoved

export const salvage = <S, C, R>(machine: StateMachine<S, C, R>): Promise<{ readonly index: number }> =>
  backUp(machine, { data: "data", file: "salvaged.backup", allowShortened: true })
