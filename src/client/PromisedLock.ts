/** The Promise API of a distributed lock. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import type { Said } from "../kv/Map.ts"
import type { Clerk, ClerkError } from "./Clerk.ts"
import { lock } from "./Lock.ts"
import type { LockLost, LockOptions } from "./Lock.ts"

export interface Lock {
  readonly name: string
  /** Greater than that of anybody who had the lock before: for what is kept elsewhere, and can refuse smaller ones. */
  readonly token: number
  /** Aborted when the lock wasn't renewed in time, as far as can be known here, or somebody else has it. */
  readonly lost: AbortSignal
  /** Gives a key a value, unless somebody else has taken the lock since: then it is rejected with `LockLost`. */
  readonly put: (key: string, value: string) => Promise<void>
  /** As the client's, unless somebody else has taken the lock since. */
  readonly swap: (from: Iterable<Said>, to: Iterable<Said>) => Promise<boolean>
  /** Others can have it. Without this, once it isn't renewed any more. */
  readonly release: () => Promise<void>
}

/** How the client carries out what takes a while; it is rejected when the client is closed. */
export type Run = <A>(effect: Effect.Effect<A, ClerkError | LockLost>) => Promise<A>

/** Acquires a lock for a caller that uses promises. `scope` is the client's scope. */
export const promisedLock = async (clerk: Clerk, scope: Scope.Scope, run: Run, name: string, options?: LockOptions): Promise<Lock> => {
  const own = Scope.forkUnsafe(scope)
  const release = () => Effect.runPromise(Scope.close(own, Exit.void))
  try {
    const lost = new AbortController()
    const watched = Effect.tap(lock(clerk, name, options), (held) => Effect.forkScoped(Effect.map(held.lost, () => lost.abort())))
    const held = await run(Scope.provide(watched, own))
    return {
      name,
      token: held.token,
      lost: lost.signal,
      put: (key, value) => run(held.put(key, value)),
      swap: (from, to) => run(held.swap(from, to)),
      release
    }
  } catch (error) {
    await release()
    throw error
  }
}
