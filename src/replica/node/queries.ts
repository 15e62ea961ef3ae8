/** The queries of a read, one for each version of the machine that its caller can read. */
import type { AnyMachine, States } from "../machine/StateMachine.ts"
import type { ReadContext } from "./reading.ts"

/** `Rest`: the arguments after the state. */
export type Query<State, A, Rest extends Array<unknown> = [context: ReadContext]> = (state: State, ...rest: Rest) => A

/** `Earlier` has the types of the states along the machine's chain of `previous`, newest first. */
export interface ReadOptions<A, Earlier extends States = States, Rest extends Array<unknown> = [context: ReadContext]> {
  /**
   * Queries the state of the machine's `previous` until the group has moved, so that the read runs no `migrate`.
   *
   * For a chain of `previous`, give an array of queries, newest first. A state that is older than the last query's is
   * migrated that far. A query for which the machine has no `previous` is ignored.
   */
  readonly previous?:
    | Query<Earlier[0], A, Rest>
    | { readonly [N in keyof Earlier]?: Query<Earlier[N], A, Rest> }
    | undefined
}

/** The query of the oldest machine that has one and is not older than the group, with that machine's version. */
export const queryFor = <A>(
  machine: AnyMachine,
  group: number,
  query: Query<any, A>,
  previous: ReadOptions<A>["previous"]
): { readonly version: number; readonly query: Query<any, A> } => {
  let chosen = { version: machine.version, query }
  let earlier = machine.previous
  for (const each of [previous].flat()) {
    if (each !== undefined && typeof each !== "function") {
      throw new TypeError("previous must be a query, or an array of queries")
    }
    if (earlier === undefined || earlier.version < group) continue
    if (each !== undefined) chosen = { version: earlier.version, query: each }
    earlier = earlier.previous
  }
  return chosen
}
