/** A watch as an async iterator. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import type { WatchUpdate } from "./PrefixView.ts"
import type { NextUpdate } from "./PrefixWatch.ts"

/** The watch starts with the first `next`. It ends without an error on `return`, or when one of `signals` aborts. */
export const promisedWatch = (
  open: Effect.Effect<NextUpdate, never, Scope.Scope>,
  signals: ReadonlyArray<AbortSignal>
): AsyncIterableIterator<WatchUpdate> => {
  const returned = new AbortController()

  async function* updates(): AsyncGenerator<WatchUpdate, undefined> {
    const ended = AbortSignal.any([returned.signal, ...signals])
    if (ended.aborted) return
    const scope = Scope.makeUnsafe()
    // The consumer may be busy, or may never ask again.
    const close = () => Effect.runPromise(Scope.close(scope, Exit.void))
    ended.addEventListener("abort", close)
    try {
      const next = Effect.runSync(Scope.provide(open, scope))
      while (!ended.aborted) {
        const exit = await Effect.runPromiseExit(next, { signal: ended })
        if (ended.aborted) return
        if (Exit.isFailure(exit)) throw Cause.squash(exit.cause)
        yield exit.value
      }
    } finally {
      ended.removeEventListener("abort", close)
      await close()
    }
  }

  const generator = updates()
  return {
    next: () => generator.next(),
    // A generator would wait for a pending `next`, which lasts until the next write.
    return: () => {
      returned.abort()
      return generator.return(undefined)
    },
    [Symbol.asyncIterator]() {
      return this
    }
  }
}
