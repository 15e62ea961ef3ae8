/** Reads at any server, and the streams that follow a node. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { epochOf } from "../../kv/Epochs.ts"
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

/** Where in the log a read has found its state. */
export interface ReadContext {
  /** The index of the last applied entry. */
  readonly index: Index
  /** The state's log time, in milliseconds. It advances only with entries, and no later command has an earlier one. */
  readonly time: number
  /** This server's estimate of the log time now. After a restart or an election, a command may get an earlier time. */
  readonly now: number
  /** Whether the state may lack commands that completed before the call. */
  readonly mayBeStale: boolean
}

type Found<State> = StateAt<Hosted<State>> & ReadContext

/** `follower` is linearizable at any server. */
type Mode = "follower" | "stale"

interface KnownLeader {
  /** A term has at most one leader. Terms repeat after a restore, so fence with `token`. */
  readonly term: Term
  /** `null` unless this server has heard from the leader within twice the maximum election timeout. */
  readonly leader: ServerId | null
}

interface Leading extends KnownLeader {
  /** A majority has confirmed this leader. A deposed leader learns of its successor with a delay. */
  readonly isLeader: true
  /** A fencing token: each later leader of the group has a greater one, also after a restore. */
  readonly token: number
}

interface NotLeading extends KnownLeader {
  readonly isLeader: false
  readonly token: null
}

export type Leadership = Leading | NotLeading

type Reader<State> = Pick<Readable<Hosted<State>, never, unknown>, "id" | "read">

/** Milliseconds between the attempts of a read. */
const retryPause = 20

const untilStopped = <A>(view: View<unknown>, call: Effect.Effect<A>): Effect.Effect<A, Stopped> => {
  const ended = Effect.flatMap(view.ended, Effect.fail)
  return Effect.suspend(() => view.stopped === undefined ? Effect.raceFirst(call, ended) : ended)
}

/** The read retries without end, and reports each failed attempt to `onTrouble`. */
const current = <State>(
  replica: Reader<State>,
  mode: Mode,
  onTrouble: (reason: string) => void = () => {}
): Effect.Effect<Found<State>> => {
  const attempt: Effect.Effect<Found<State>> = Effect.flatMap(
    replica.read(mode, (hosted, index, elapsed) => ({ hosted, index, elapsed })),
    (answer) => {
      if (answer.type !== "replied") onTrouble(("reason" in answer && answer.reason) || "no leader has confirmed it")
      // Until then, the state is this server's own `initial`, on which the group has not agreed.
      else if (!hasBegun(answer.reply.hosted)) onTrouble("this server has not applied the group's initial state")
      else {
        const { elapsed, hosted: state, index } = answer.reply
        const now = state.time + Math.max(0, elapsed)
        return Effect.succeed({ state, index, time: state.time, now, mayBeStale: mode === "stale" })
      }
      return Effect.andThen(Effect.sleep(retryPause), attempt)
    }
  )
  return attempt
}

/** `convert` may wait, within the same timeout. */
export const readWithin = <State, A>(
  replica: Reader<State>,
  view: View<unknown>,
  mode: Mode,
  timeoutMs: number,
  convert: (found: Found<State>) => Effect.Effect<A>
): Effect.Effect<A, ReadError> =>
  Effect.suspend(() => {
    let trouble = "no leader has confirmed it"
    const converted = Effect.flatMap(current(replica, mode, (reason) => trouble = reason), (found) => {
      trouble = "it waits for migrate, which the option previous avoids"
      return convert(found)
    })
    return Effect.timeoutOrElse(untilStopped(view, converted), {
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

/** `convert` may give a later state than it gets. */
export const statesOf = <State, A extends StateAt<Hosted<unknown>>>(
  replica: Reader<State>,
  view: View<Hosted<State>>,
  convert: (found: StateAt<Hosted<State>>) => Effect.Effect<A>
): Stream.Stream<A, Stopped> =>
  following<A>((last) => {
    if (last === undefined) return untilStopped(view, Effect.flatMap(current(replica, "follower"), convert))
    const next = change(view, () => {
      const { applied } = view
      const isNew = applied !== undefined && applied.index > last.index
        && !Object.is(applied.state.data, last.state.data)
      return isNew ? { state: applied.state, index: applied.index } : undefined
    })
    return Effect.flatMap(next, convert)
  })

/** The silence of a leader is no event, so the stream looks at the status this often. */
const contactCheckMs = 100

export const leadershipOf = <State>(
  replica: Pick<Readable<Hosted<State>, never, unknown>, "read" | "status">,
  view: View<unknown>
): Stream.Stream<Leadership, Stopped> =>
  following<Leadership>(Effect.fnUntraced(function*(last): Effect.fn.Return<Leadership, Stopped> {
    for (;;) {
      const { id, leader: live } = yield* replica.status
      const { leader: known, stopped } = view
      const term = view.applied?.term
      if (stopped !== undefined) {
        // A leader that stops says so, before the stream ends.
        return last?.isLeader ? { isLeader: false, term: term ?? last.term, leader: null, token: null } : yield* stopped
      }
      const leader = known === live ? known : null
      const changed = view.until(() => view.leader !== known || view.applied?.term !== term || view.stopped)
      if (term !== undefined && (last?.term !== term || last.leader !== leader)) {
        if (leader !== id) return { isLeader: false, term, leader, token: null }
        // The read confirms the leader, and sees the entry that begins the epoch of a restore.
        const epoch = yield* Effect.raceFirst(Effect.as(changed, undefined), replica.read("linearizable", epochOf))
        if (epoch?.type === "replied") return { isLeader: true, term, leader, token: epoch.reply + term }
      }
      yield* Effect.timeoutOption(changed, contactCheckMs)
    }
  }))
