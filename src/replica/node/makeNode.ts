/** The Effect interface of one server of a user's machine, over any replica and mail, real or simulated. */
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as References from "effect/References"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { usualPatience } from "../../client/Clerk.ts"
import type { Reply, Request } from "../../kv/Sessions.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { RunningReplica } from "../../shell/replica/Replicated.ts"
import type { Mail } from "../../shell/Transport.ts"
import type { StateMachine, States } from "../machine/StateMachine.ts"
import type { ReadError, Stopped, SubmitError } from "./errors.ts"
import type { Hosted } from "../machine/Hosted.ts"
import type { Versioned } from "../versions/withVersions.ts"
import { administering } from "./administering.ts"
import type { Administered, Administration } from "./administering.ts"
import { askLeader } from "./askLeader.ts"
import { draining } from "./draining.ts"
import { probing } from "./probing.ts"
import { previewer } from "./previews.ts"
import { queryFor } from "./queries.ts"
import type { Query, ReadOptions } from "./queries.ts"
import { leadershipOf, readWithin, statesOf } from "./reading.ts"
import type { Leadership, StateAt } from "./reading.ts"
import { submitting } from "./submitting.ts"
import { watch } from "./View.ts"

export interface NodeOptions {
  /** The time for which a call retries or waits; 10 seconds by default. A number is in milliseconds. */
  readonly timeout?: Duration.Input | undefined
  /** The time for which a closing node waits for its calls in flight; 5 seconds by default. 0 ends them at once. */
  readonly drainTimeout?: Duration.Input | undefined
}

/**
 * `Effect.forEach(queries, node.read)` passes an index in place of the options. The compiler accepts a number or a
 * string for optional fields only if it has one of them, and both have `valueOf`.
 */
type OrIndex<Options> = Options & { readonly valueOf?: unknown }

/** No read infers its `Old`. As a mere default, `Earlier` keeps nodes that differ in it assignable to each other. */
export interface EffectNode<State, Command, Result, Earlier extends States = States> extends Administration, Versioned {
  /** The server's id. It changes when `lockstep admin replace` admits a server that has lost its disk. */
  readonly id: ServerId
  /** Applies the command once, between the call and its return. Concurrent commands take effect in any order. */
  readonly submit: (command: Command) => Effect.Effect<Result, SubmitError>
  /** Queries a state that has every command completed before the call. A throw of `query` is a defect of this call. */
  readonly read: <A, Old extends States = Earlier>(
    query: (state: State) => A,
    options?: OrIndex<NoInfer<ReadOptions<A, Old, []>>>
  ) => Effect.Effect<A, ReadError>
  /** `read`, with the index and the log time of the state. */
  readonly readWithContext: <A, Old extends States = Earlier>(
    query: Query<State, A>,
    options?: OrIndex<NoInfer<ReadOptions<A, Old>>>
  ) => Effect.Effect<A, ReadError>
  /** Queries this server's own state, and asks no other. The state may be of any age, and older after a restart. */
  readonly readStale: <A, Old extends States = Earlier>(
    query: Query<State, A>,
    options?: OrIndex<NoInfer<ReadOptions<A, Old>>>
  ) => Effect.Effect<A, ReadError>
  /** A linearizable state, then newer ones until the node closes. A slow consumer skips to the latest. */
  readonly states: Stream.Stream<StateAt<State>, Stopped>
  /** This server's view of the leadership, then its changes. A slow consumer skips to the latest. */
  readonly leadership: Stream.Stream<Leadership, Stopped>
  /** Succeeds when the node closes, and fails when its server fails. */
  readonly stopped: Effect.Effect<void, Stopped>
}

/** The timeout in milliseconds; `NaN` unless it is a positive, finite duration. */
export const timeoutOf = ({ timeout = usualPatience }: NodeOptions): number => {
  const duration = Duration.fromInput(timeout)
  const ms = duration._tag === "Some" ? Duration.toMillis(duration.value) : Number.NaN
  return ms > 0 && ms < Infinity ? ms : Number.NaN
}

/** As `timeoutOf`, but 0 is valid. */
export const drainTimeoutOf = ({ drainTimeout = 5000 }: NodeOptions): number =>
  drainTimeout === 0 ? 0 : timeoutOf({ timeout: drainTimeout })

export const makeNode = Effect.fnUntraced(function*<State, Command, Result>(
  machine: StateMachine<State, Command, Result>,
  replica:
    & Pick<
      RunningReplica<Hosted<State>, Request<string>, Reply>,
      "applied" | "ask" | "failed" | "id" | "read" | "removed" | "subscribe"
    >
    & Administered
    & Versioned,
  mail: Mail["Service"],
  options: NodeOptions = {}
): Effect.fn.Return<EffectNode<State, Command, Result>, never, Scope.Scope> {
  const timeoutMs = timeoutOf(options)
  const view = yield* watch(replica)
  const submit = yield* submitting(machine, { ask: yield* askLeader(replica, mail, view), view, timeoutMs })
  const admin = administering(replica, view, timeoutMs, probing(mail))
  const track = yield* draining(replica, view, drainTimeoutOf(options))
  const span = { attributes: { machine: machine.name }, captureStackTrace: false }
  const traced = <A, E>(name: string, call: Effect.Effect<A, E>) =>
    // Even a disabled span has a cost for each call.
    Effect.withFiber((fiber) => fiber.getRef(References.TracerEnabled) ? Effect.withSpan(call, name, span) : call)
  const preview = previewer(machine)
  const read = <A>(mode: "follower" | "stale", own: Query<State, A>, how?: ReadOptions<A, any>, hasContext = true) => {
    const found = track(readWithin(replica, view, mode, timeoutMs, (first) => {
      const { query, version } = queryFor(machine, first.state.program!.version, own, how?.previous)
      return Effect.map(preview(first, version), ({ data, index, state: { time } }) => {
        const context = { index, time, now: Math.max(first.now, time), mayBeStale: first.mayBeStale }
        // A query such as `Array.from` has its own use for a second argument.
        return Effect.map(data, (state) => hasContext ? query(state, context) : (query as Query<unknown, A, []>)(state))
      })
    }))
    // The query runs outside the replica: states are values.
    return traced("lockstep.read", Effect.flatten(found))
  }
  return {
    get id() {
      return replica.id
    },
    submit: (command) => traced("lockstep.submit", track(submit(command))),
    read: (query, how) => read("follower", query, how, false),
    readWithContext: (query, how) => read("follower", query, how),
    readStale: (query, how) => read("stale", query, how),
    status: track(admin.status),
    addMember: (id, member) => track(admin.addMember(id, member)),
    promoteMember: (id, how) => track(admin.promoteMember(id, how)),
    removeMember: (id, how) => track(admin.removeMember(id, how)),
    replaceMember: (id, how) => track(admin.replaceMember(id, how)),
    transferLeadership: (to) => track(admin.transferLeadership(to)),
    states: Stream.mapEffect(
      statesOf(replica, view, (found) => preview(found, machine.version)),
      ({ data, index }) => Effect.map(data, (state) => ({ state: state as State, index }))
    ),
    canDeletePrevious: Effect.raceFirst(Effect.as(view.ended, false), replica.canDeletePrevious),
    leadership: leadershipOf(replica, view),
    stopped: Effect.flatMap(view.ended, (stopped) => stopped.cause === undefined ? Effect.void : Effect.fail(stopped))
  }
})
