/** A node's latest knowledge of its replica. It holds one state and no queue, however many readers wait. */
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../raft/Server.ts"
import type { Applied, RunningReplica } from "../../shell/replica/Replicated.ts"
import { toError } from "../../wire/errors.ts"
import { startTask } from "../../wire/Tasks.ts"
import { Removal, Stopped } from "./errors.ts"

export class View<State> {
  /** `undefined` until the replica has reported a state. */
  applied: Applied<State> | undefined
  /** Why the node has stopped; `undefined` while it runs. It has no `cause` if the node was closed. */
  stopped: Stopped | undefined
  #changed: Deferred.Deferred<void> | undefined
  readonly #leaderListeners: Array<() => void> = []
  readonly #ended = Deferred.makeUnsafe<Stopped>()

  /** Waits until the node has stopped. */
  readonly ended: Effect.Effect<Stopped> = Deferred.await(this.#ended)

  /** The leader, as far as this server knows. */
  get leader(): ServerId | null {
    return this.applied?.leader ?? null
  }

  /** Waits until `find` returns a value. It is called at once, and again after each change. */
  until<A>(find: () => A | undefined): Effect.Effect<A> {
    return Effect.suspend(() => {
      const found = find()
      if (found !== undefined) return Effect.succeed(found)
      // The yield keeps a reader's code out of the replica's own fibers.
      const changed = Effect.andThen(Deferred.await(this.#changed ??= Deferred.makeUnsafe()), Effect.yieldNow)
      return Effect.andThen(changed, this.until(find))
    })
  }

  /** Calls the listener when the leader changes, and when the node stops. */
  onLeaderChange(listener: () => void): void {
    this.#leaderListeners.push(listener)
  }

  update(applied: Applied<State>): void {
    if (this.stopped !== undefined) return
    const hasNewLeader = applied.leader !== this.leader
    this.applied = applied
    this.#announce(hasNewLeader)
  }

  stop(stopped: Stopped): void {
    if (this.stopped !== undefined) return
    this.stopped = stopped
    this.#announce(true)
    Deferred.doneUnsafe(this.#ended, Effect.succeed(stopped))
  }

  #announce(hasNewLeader: boolean): void {
    const changed = this.#changed
    this.#changed = undefined
    if (changed !== undefined) Deferred.doneUnsafe(changed, Effect.void)
    if (hasNewLeader) { for (const listener of this.#leaderListeners) listener() }
  }
}

/** Follows the replica until the scope closes. The failure or removal of the replica stops the view. */
export const watch = Effect.fnUntraced(function*<State>(
  replica: Pick<RunningReplica<State, never, unknown>, "applied" | "failed" | "id" | "removed" | "subscribe">
): Effect.fn.Return<View<State>, never, Scope.Scope> {
  const view = new View<State>()
  const unsubscribe = replica.subscribe((applied) => view.update(applied))
  yield* startTask(
    Effect.map(replica.applied, (first) => view.applied ?? view.update(first)),
    "first view of the state"
  )
  const removed = Effect.flatMap(replica.removed, () => Effect.fail(new Removal()))
  const stopBy = (failure: Cause.Cause<unknown>): void => {
    if (Cause.hasInterruptsOnly(failure)) return
    const thrown = Cause.squash(failure)
    const cause = toError(thrown)
    view.stop(new Stopped({ reason: `${replica.id} has stopped: ${cause.message}`, cause }))
  }
  yield* Effect.raceFirst(replica.failed, removed).pipe(
    Effect.catchCause((failure) => Effect.sync(() => stopBy(failure))),
    startTask("supervision of the replica")
  )
  yield* Effect.addFinalizer(() => Effect.sync(unsubscribe))
  return view
})
