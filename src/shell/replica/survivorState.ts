/** The state that a single server can offer for a backup, also after its cluster has permanently lost its quorum. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { Machine } from "../../raft/Machine.ts"
import { entryAt, lastIndex, termAt } from "../../raft/Server.ts"
import type { Server, Term } from "../../raft/Server.ts"
import type { Applied, Readable } from "./Replicated.ts"

export interface KeptState<State> extends Applied<State> {
  /** The term of the log's last entry. */
  readonly lastTerm: Term
}

export interface Kept<State> {
  readonly kept: Effect.Effect<KeptState<State>>
}

/**
 * The state after the server's whole log. A server learns of a commit later than the client does, or never, so any
 * entry beyond its commit index may have been acknowledged.
 */
export const kept = <State, Request, Reply>(
  machine: Pick<Machine<State, Request, Reply>, "apply">,
  { log }: Pick<Server, "log">,
  applied: Applied<State>
): KeptState<State> => {
  let { state } = applied
  for (let index = applied.index + 1; index <= lastIndex(log); index++) {
    state = machine.apply(state, index, entryAt(log, index)).state
  }
  return { ...applied, state, index: lastIndex(log), lastTerm: termAt(log, lastIndex(log)) }
}

export interface BackupState<State> extends Pick<Applied<State>, "index" | "state" | "term"> {
  /** Whether the state may lack acknowledged writes that never reached this server. */
  readonly isUnconfirmed: boolean
  /** Of an unconfirmed state: the term of its last entry. */
  readonly lastTerm?: Term
}

const confirmationTimeoutMs = 5000

/** The committed state, if a quorum confirms that it is the latest; otherwise the state after the whole log. */
export const backupState = Effect.fnUntraced(function*<State>(
  replica: Kept<State> & Pick<Readable<State, never, unknown>, "read" | "status">
): Effect.fn.Return<BackupState<State>> {
  const read = replica.read("follower", (state, index) => ({ state, index }))
  const answer = Option.getOrUndefined(yield* Effect.timeoutOption(read, confirmationTimeoutMs))
  if (answer?.type === "replied") return { ...answer.reply, term: (yield* replica.status).term, isUnconfirmed: false }
  const { index, lastTerm, state, term } = yield* replica.kept
  return { index, state, term, isUnconfirmed: true, lastTerm }
})
