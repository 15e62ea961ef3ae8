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
  /**
   * The fencing token, greater than that of every earlier holder. An external system can use it to reject their writes.
   */
  readonly token: number
  /**
   * The signal aborts when the lock was not renewed in time, as far as this client can tell, or another client holds
   * it.
   */
  readonly lost: AbortSignal
  /** Writes a value. The promise rejects with `LockLost` if another client has acquired the lock since. */
  readonly put: (key: string, value: string) => Promise<void>
  /** Runs the client's `swap`, unless another client has acquired the lock since. */
  readonly swap: (from: Iterable<Said>, to: Iterable<Said>) => Promise<boolean>
  /** Releases the lock. Without this call, the lock expires once it is no longer renewed. */
  readonly release: () => Promise<void>
}

/** The client's way to run an effect. The promise rejects when the client is closed. */
export type Run = <A>(effect: Effect.Effect<A, ClerkError | LockLost>) => Promise<A>

/** Acquires a lock for a caller that uses promises. `scope` is the client's scope. */
export const promisedLock = async (
  clerk: Clerk,
  scope: Scope.Scope,
  run: Run,
  name: string,
  options?: LockOptions
): Promise<Lock> => {
  const lockScope = Scope.forkUnsafe(scope)
  const release = () => Effect.runPromise(Scope.close(lockScope, Exit.void))
  try {
    const lost = new AbortController()
    const watched = Effect.tap(
      lock(clerk, name, options),
      (held) => Effect.forkScoped(Effect.map(held.lost, () => lost.abort()))
    )
    const held = await run(Scope.provide(watched, lockScope))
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
