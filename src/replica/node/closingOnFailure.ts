/** Ties a node to its server's resources. A library must not exit its process, so a failed server only closes. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { startTask, withOwnDeadTasks } from "../../wire/Tasks.ts"
import type { EffectNode } from "./makeNode.ts"

/** Opens the node in a scope of its own, which closes with the caller's scope or when the server fails. */
export const closingOnFailure = Effect.fnUntraced(function*<State, Command, Result, E, R>(
  open: Effect.Effect<EffectNode<State, Command, Result>, E, R>
): Effect.fn.Return<EffectNode<State, Command, Result>, E, Exclude<R, Scope.Scope> | Scope.Scope> {
  const scope = Scope.makeUnsafe()
  // A second `Scope.close` would return before the first has finished.
  const close = Effect.uninterruptible(yield* Effect.cached(Scope.close(scope, Exit.void)))
  yield* Effect.addFinalizer(() => close)
  const node = yield* Effect.onError(Scope.provide(withOwnDeadTasks(open), scope), () => close)
  yield* node.stopped.pipe(
    Effect.catch(({ message }) =>
      Effect.andThen(Effect.annotateLogs(Effect.logError(message), { server: node.id }), close)
    ),
    startTask("closing after a failure", { startImmediately: true })
  )
  return Object.assign(node, { stopped: Effect.tapError(Effect.tap(node.stopped, close), () => close) })
})
