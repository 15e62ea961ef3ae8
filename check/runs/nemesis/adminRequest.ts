/** HTTP requests to the admin endpoint of a server in a cluster of real processes. */
import * as Effect from "effect/Effect"

/**
 * Sends a request to `address` (HOST:PORT); a `body` makes it an admin request. The result is `undefined` if no reply
 * arrives within the timeout, `patience` milliseconds.
 */
export const adminRequest = <A>(
  address: string,
  path: string,
  patience: number,
  body?: unknown
): Effect.Effect<A | undefined> => {
  const posted = body === undefined
    ? {}
    : { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json" } }
  return Effect.tryPromise(async (signal) => {
    const either = AbortSignal.any([signal, AbortSignal.timeout(patience)])
    return await (await fetch(`http://${address}${path}`, { ...posted, signal: either })).json() as A
  }).pipe(Effect.orElseSucceed(() => undefined))
}
