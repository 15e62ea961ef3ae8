/** The orderly end of a node: it refuses new calls, and waits a limited time for those in flight. */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../raft/Server.ts"
import { Stopped } from "./errors.ts"
import type { View } from "./View.ts"

/** Makes a call one for which the node waits. */
export type Track = <A, E>(call: Effect.Effect<A, E>) => Effect.Effect<A, E | Stopped>

/** Stops the view when the scope closes. Call this last, so that the node still works while it drains. */
export const draining = Effect.fnUntraced(function*(
  replica: { readonly id: ServerId },
  view: View<unknown>,
  timeoutMs: number
): Effect.fn.Return<Track, never, Scope.Scope> {
  const drained = Latch.makeUnsafe()
  let inFlight = 0
  let closed: Stopped | undefined
  yield* Effect.addFinalizer(Effect.fnUntraced(function*() {
    closed = new Stopped({ reason: `${replica.id} is closed` })
    if (inFlight > 0 && timeoutMs > 0)
      yield* Effect.timeoutOption(Effect.raceFirst(drained.await, view.ended), timeoutMs)
    view.stop(closed)
  }))
  const enter = Effect.suspend(() => {
    const stopped = view.stopped ?? closed
    return stopped === undefined ? Effect.succeed(++inFlight) : Effect.fail(stopped)
  })
  const leave = () => --inFlight === 0 && closed !== undefined ? Effect.asVoid(drained.open) : Effect.void
  return (call) => Effect.acquireUseRelease(enter, () => call, leave)
})
