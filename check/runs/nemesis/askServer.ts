/** HTTP requests to the admin endpoint of a server in a cluster of real processes. */
import * as Effect from "effect/Effect"

/** `address`: HOST:PORT; with a `body` it is a wish. `undefined`: no answer within `patience` milliseconds. */
export const askServer = <A>(address: string, path: string, patience: number, body?: unknown): Effect.Effect<A | undefined> => {
  const posted = body === undefined
    ? {}
    : { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json" } }
  return Effect.tryPromise(async (signal) => {
    const either = AbortSignal.any([signal, AbortSignal.timeout(patience)])
    return await (await fetch(`http://${address}${path}`, { ...posted, signal: either })).json() as A
  }).pipe(Effect.orElseSucceed(() => undefined))
}
