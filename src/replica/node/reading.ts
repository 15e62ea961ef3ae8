/** Linearizable reads at any server, and the streams that follow a node. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { Index, ServerId, Term } from "../../raft/Server.ts"
import type { Readable } from "../../shell/replica/Replicated.ts"
import { Unavailable } from "./errors.ts"
import type { ReadError, Stopped } from "./errors.ts"
import { hasBegun } from "../machine/Hosted.ts"
import type { Hosted } from "../machine/Hosted.ts"
import type { View } from "./View.ts"

/** The machine's state after the log entry at `index`. */
export interface StateAt<State> {
  readonly state: State
  readonly index: Index
}

export interface Leadership {
  /** Whether this server leads, as far as it knows. A deposed leader learns of its successor with a delay. */
  readonly isLeader: boolean
  /** A fencing token: a term has at most one leader, and a later leader has a higher term. */
  readonly term: Term
  readonly leader: ServerId | null
}

type Reader<State> = Pick<Readable<Hosted<State>, never, unknown>, "id" | "read">

/** Milliseconds between the attempts of a read. */
const retryPause = 20

/** A linearizable state. The read retries until the node stops, and reports each failed attempt to `onTrouble`. */
const current = <State>(
  replica: Reader<State>,
  view: View<unknown>,
  onTrouble: (reason: string) => void = () => {}
): Effect.Effect<StateAt<Hosted<State>>, Stopped> => {
  const attempt: Effect.Effect<StateAt<Hosted<State>>> = Effect.flatMap(
    replica.read("follower", (hosted, index) => ({ hosted, index })),
    (answer) => {
      if (answer.type !== "replied") onTrouble(("reason" in answer && answer.reason) || "no leader has confirmed it")
      // Until then, the state is this server's own `initial`, on which the group has not agreed.
      else if (!hasBegun(answer.reply.hosted)) onTrouble("the group has not recorded its initial state")
      else return Effect.succeed({ state: answer.reply.hosted, index: answer.reply.index })
      return Effect.andThen(Effect.sleep(retryPause), attempt)
    }
  )
  const ended = Effect.flatMap(view.ended, Effect.fail)
  return Effect.suspend(() => view.stopped === undefined ? Effect.raceFirst(attempt, ended) : ended)
}

export const readWithin = <State>(
  replica: Reader<State>,
  view: View<unknown>,
  timeoutMs: number
): Effect.Effect<StateAt<Hosted<State>>, ReadError> =>
  Effect.suspend(() => {
    let trouble = "no leader has confirmed it"
    return Effect.timeoutOrElse(current(replica, view, (reason) => trouble = reason), {
      duration: timeoutMs,
      orElse: () => Effect.fail(new Unavailable({ reason: `the read timed out after ${timeoutMs} ms: ${trouble}` }))
    })
  })

/** Ends a stream: with the error if the server has failed, and without one if the node was closed. */
const endBy = (stopped: Stopped): Effect.Effect<undefined, Stopped> =>
  stopped.cause === undefined ? Effect.succeed(undefined) : Effect.fail(stopped)

/** A stream that computes each element from the one before, when its consumer asks. */
const following = <A>(next: (last: A | undefined) => Effect.Effect<A, Stopped>): Stream.Stream<A, Stopped> =>
  Stream.unfold(
    undefined as A | undefined,
    (last) => Effect.matchEffect(next(last), { onSuccess: (a) => Effect.succeed([a, a] as const), onFailure: endBy })
  )

/** Waits until `find` returns a value, or the node has stopped. */
const change = <A>(view: View<unknown>, find: () => A | undefined): Effect.Effect<A, Stopped> =>
  Effect.flatten(view.until((): Effect.Effect<A, Stopped> | undefined => {
    const found = find()
    return found === undefined ? view.stopped && Effect.fail(view.stopped) : Effect.succeed(found)
  }))

export const statesOf = <State>(
  replica: Reader<State>,
  view: View<Hosted<State>>
): Stream.Stream<StateAt<Hosted<State>>, Stopped> =>
  following<StateAt<Hosted<State>>>((last) =>
    last === undefined ? current(replica, view) : change(view, () => {
      const { applied } = view
      const isNew = applied !== undefined && applied.index > last.index
        && !Object.is(applied.state.data, last.state.data)
      return isNew ? { state: applied.state, index: applied.index } : undefined
    })
  )

export const leadershipOf = (
  replica: { readonly id: ServerId },
  view: View<unknown>
): Stream.Stream<Leadership, Stopped> =>
  following<Leadership>((last) =>
    change(view, () => {
      if (view.applied === undefined) return undefined
      const { term } = view.applied
      // A leader that stops says so, before the stream ends.
      if (view.stopped !== undefined) return last?.isLeader ? { isLeader: false, term, leader: null } : undefined
      const { leader } = view
      return last?.term === term && last.leader === leader
        ? undefined
        : { isLeader: leader === replica.id, term, leader }
    })
  )
