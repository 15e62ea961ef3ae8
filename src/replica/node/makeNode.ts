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
import type { StateMachine } from "../machine/StateMachine.ts"
import type { ReadError, Stopped, SubmitError } from "./errors.ts"
import type { Hosted } from "../machine/Hosted.ts"
import type { Versioned } from "../versions/withVersions.ts"
import { ownState } from "../machine/lineage.ts"
import { administering } from "./administering.ts"
import type { Administered, Administration } from "./administering.ts"
import { askLeader } from "./askLeader.ts"
import { draining } from "./draining.ts"
import { probing } from "./probing.ts"
import { leadershipOf, readWithin, statesOf } from "./reading.ts"
import type { Leadership, ReadContext, StateAt } from "./reading.ts"
import { submitting } from "./submitting.ts"
import { watch } from "./View.ts"

export interface NodeOptions {
  /** The time for which a call retries or waits; 10 seconds by default. A number is in milliseconds. */
  readonly timeout?: Duration.Input | undefined
  /** The time for which a closing node waits for its calls in flight; 5 seconds by default. 0 ends them at once. */
  readonly drainTimeout?: Duration.Input | undefined
}

export interface EffectNode<State, Command, Result> extends Administration, Versioned {
  /** The server's id. It changes when `lockstep admin replace` admits a server that has lost its disk. */
  readonly id: ServerId
  /** Applies the command once, between the call and its return. Concurrent commands take effect in any order. */
  readonly submit: (command: Command) => Effect.Effect<Result, SubmitError>
  /** Queries a state that has every command completed before the call. A throw of `query` is a defect of this call. */
  readonly read: <A>(query: (state: State) => A) => Effect.Effect<A, ReadError>
  /** `read`, with the index and the log time of the state. */
  readonly readWithContext: <A>(query: (state: State, context: ReadContext) => A) => Effect.Effect<A, ReadError>
  /** Queries this server's own state, and asks no other. The state may be of any age, and older after a restart. */
  readonly readStale: <A>(query: (state: State, context: ReadContext) => A) => Effect.Effect<A, ReadError>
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
  const read = <A>(mode: "follower" | "stale", query: (state: State, context: ReadContext) => A) => {
    const found = track(readWithin(replica, view, mode, timeoutMs))
    // The query runs outside the replica: states are values.
    return traced("lockstep.read", Effect.map(found, ({ state, ...at }) => query(ownState(machine, state), at)))
  }
  return {
    get id() {
      return replica.id
    },
    submit: (command) => traced("lockstep.submit", track(submit(command))),
    // A query such as `Array.from` has its own use for a second argument.
    read: (query) => read("follower", (state) => query(state)),
    readWithContext: (query) => read("follower", query),
    readStale: (query) => read("stale", query),
    status: track(admin.status),
    addMember: (id, member) => track(admin.addMember(id, member)),
    promoteMember: (id, how) => track(admin.promoteMember(id, how)),
    removeMember: (id, how) => track(admin.removeMember(id, how)),
    replaceMember: (id, how) => track(admin.replaceMember(id, how)),
    transferLeadership: (to) => track(admin.transferLeadership(to)),
    states: Stream.map(statesOf(replica, view), ({ index, state }) => ({ state: ownState(machine, state), index })),
    canDeletePrevious: Effect.raceFirst(Effect.as(view.ended, false), replica.canDeletePrevious),
    leadership: leadershipOf(replica, view),
    stopped: Effect.flatMap(view.ended, (stopped) => stopped.cause === undefined ? Effect.void : Effect.fail(stopped))
  }
})
