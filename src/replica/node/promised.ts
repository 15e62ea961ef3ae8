/** The promise interface, as a wrapper of the Effect interface. */
/// <reference lib="esnext.disposable" preserve="true" />
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import type { ServerId } from "../../raft/Server.ts"
import type { States } from "../machine/StateMachine.ts"
import type { ChangeOptions, NewMember, NodeStatus } from "./administering.ts"
import { OutcomeUnknown, Unavailable } from "./errors.ts"
import type { EffectNode } from "./makeNode.ts"
import type { Query, ReadOptions } from "./queries.ts"
import type { Leadership, StateAt } from "./reading.ts"

export interface CallOptions {
  /** Gives the call up. A command that is under way then ends with `OutcomeUnknown`. */
  readonly signal?: AbortSignal | undefined
}

/** `Earlier` has the types of the states along the machine's chain of `previous`, newest first. */
export interface Node<State, Command, Result, Earlier extends States = States> extends AsyncDisposable {
  readonly id: ServerId
  /**
   * Applies the command once, between the call and its return. Concurrent commands take effect in any order.
   *
   * `apply` gets the exact command, apart from a Struct's field order.
   */
  readonly submit: (command: Command, options?: CallOptions) => Promise<Result>
  /**
   * Queries a state that has every command completed before the call. A throw of `query` rejects only this call.
   *
   * During an upgrade, give the option `previous`. Without it, the read migrates the whole state first.
   */
  readonly read: <A, Old extends States = Earlier>(
    query: (state: State) => A,
    options?: CallOptions & NoInfer<ReadOptions<A, Old, []>>
  ) => Promise<A>
  /** `read`, with the index and the log time of the state. */
  readonly readWithContext: <A, Old extends States = Earlier>(
    query: Query<State, A>,
    options?: CallOptions & NoInfer<ReadOptions<A, Old>>
  ) => Promise<A>
  /**
   * Queries this server's own state, and asks no other. The state may be of any age, and older after a restart.
   *
   * A server without a snapshot must first hear from a leader.
   */
  readonly readStale: <A, Old extends States = Earlier>(
    query: Query<State, A>,
    options?: CallOptions & NoInfer<ReadOptions<A, Old>>
  ) => Promise<A>
  /**
   * A linearizable state, then newer ones until the node closes. A slow consumer skips to the latest.
   *
   * The first is awaited without a timeout, and a server that is cut off falls silent. A failure throws `Stopped`.
   * During an upgrade, each state is migrated, as for a read without `previous`.
   */
  readonly states: () => AsyncIterable<StateAt<State>>
  /**
   * This server's view of the leadership, then its changes. A slow consumer skips to the latest.
   *
   * The iteration ends at `close`, and throws `Stopped` after a failure.
   */
  readonly leadership: () => AsyncIterable<Leadership>
  /** This server's own view. The call asks no other server. */
  readonly status: () => Promise<NodeStatus>
  /**
   * At the leader: adds a server that was started with `join`. It catches up as a learner, and then votes.
   *
   * Changes of members need no `http` address, and a repeated call resumes the change.
   */
  readonly addMember: (id: ServerId, member: NewMember & CallOptions) => Promise<void>
  /** At the leader: makes a learner a voter, once it has caught up. */
  readonly promoteMember: (id: ServerId, options?: ChangeOptions & CallOptions) => Promise<void>
  /** At the leader: removes the server if it is a member. A removed server stops. */
  readonly removeMember: (id: ServerId, options?: ChangeOptions & CallOptions) => Promise<void>
  /**
   * At the leader: admits a member that was restarted with an empty directory, under a new id such as `s3.2`.
   *
   * The call changes nothing if the member runs with its recorded disk, and a repeated call resumes the change.
   */
  readonly replaceMember: (id: ServerId, options?: ChangeOptions & CallOptions) => Promise<void>
  /** At the leader: lets this voter lead or, by default, any voter that has the whole log. */
  readonly transferLeadership: (to?: ServerId) => Promise<void>
  /** Whether every member has a snapshot of this version, so that `previous` and `oldestVersion` may be deleted. */
  readonly canDeletePrevious: () => Promise<boolean>
  /** Resolves when the node closes, and rejects with `Stopped` when its server fails. Its files are closed by then. */
  readonly stopped: () => Promise<void>
  /** Refuses new calls, waits up to `drainTimeout` for those in flight, and releases the server's ports and files. */
  readonly close: () => Promise<void>
}

const reason = "the caller gave up"

/** Opens the node in a scope of its own, which `close` ends. */
export const promised = <State, Command, Result, E>(
  open: Effect.Effect<EffectNode<State, Command, Result>, E, Scope.Scope>
): Effect.Effect<Node<State, Command, Result>, E> =>
  Effect.gen(function*() {
    const scope = Scope.makeUnsafe()
    const node = yield* Scope.provide(open, scope).pipe(
      Effect.onError((cause) => Scope.close(scope, Exit.failCause(cause)))
    )
    const context = yield* Effect.context<never>()
    const runExit = Effect.runPromiseExitWith(context)
    async function run<A>(call: Effect.Effect<A, unknown>, signal?: AbortSignal, isCommand = false): Promise<A> {
      if (signal?.aborted === true) throw new Unavailable({ reason })
      const exit = await runExit(call, { signal })
      if (Exit.isSuccess(exit)) return exit.value
      if (!Cause.hasInterruptsOnly(exit.cause)) throw Cause.squash(exit.cause)
      throw isCommand ? new OutcomeUnknown({ reason }) : new Unavailable({ reason })
    }
    let closing: Promise<void> | undefined
    const close = () => closing ??= run(Scope.close(scope, Exit.void))
    return {
      get id() {
        return node.id
      },
      submit: (command, options) => run(node.submit(command), options?.signal, true),
      read: (query, options) => run(node.read(query, options), options?.signal),
      readWithContext: (query, options) => run(node.readWithContext(query, options), options?.signal),
      readStale: (query, options) => run(node.readStale(query, options), options?.signal),
      status: () => run(node.status),
      addMember: (id, member) => run(node.addMember(id, member), member?.signal, true),
      promoteMember: (id, options) => run(node.promoteMember(id, options), options?.signal, true),
      removeMember: (id, options) => run(node.removeMember(id, options), options?.signal, true),
      replaceMember: (id, options) => run(node.replaceMember(id, options), options?.signal, true),
      transferLeadership: (to) => run(node.transferLeadership(to)),
      states: () => Stream.toAsyncIterableWith(node.states, context),
      leadership: () => Stream.toAsyncIterableWith(node.leadership, context),
      canDeletePrevious: () => run(node.canDeletePrevious),
      stopped: () => run(node.stopped).finally(close),
      close,
      [Symbol.asyncDispose]: close
    }
  })
