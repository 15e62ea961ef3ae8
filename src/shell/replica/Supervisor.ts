/** Runs the fibers of a replica, and records the first failure among them. */
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import type * as Scope from "effect/Scope"
import type { StorageError } from "../Storage.ts"

export class Supervisor {
  readonly #failure = Deferred.makeUnsafe<never, StorageError>()
  readonly #onDefect: () => void
  readonly failed: Effect.Effect<never, StorageError> = Deferred.await(this.#failure)

  /** `onDefect` runs before anybody learns of a defect. */
  constructor(onDefect: () => void) {
    this.#onDefect = onDefect
  }

  get hasFailed(): boolean {
    return Deferred.isDoneUnsafe(this.#failure)
  }

  fail(cause: Cause.Cause<StorageError>): void {
    if (Cause.hasDies(cause)) this.#onDefect()
    Deferred.doneUnsafe(this.#failure, Effect.failCause(cause))
  }

  /** Runs the fiber until the scope closes. */
  fork<A>(fiber: Effect.Effect<A, StorageError>): Effect.Effect<Fiber.Fiber<void>, never, Scope.Scope> {
    const watched = Effect.tapCause(fiber, (cause) => Effect.sync(() => this.fail(cause)))
    return Effect.forkScoped(Effect.ignoreCause(watched))
  }
}
