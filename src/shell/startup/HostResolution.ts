/** Waits for host names to resolve: a container may start before DNS has its name. */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import { lookup } from "node:dns/promises"
import { isIP } from "node:net"

/** After this timeout the server goes on, and the attempt to listen fails with the reason. */
const timeout = "1 minute"

/** Waits until all of these hosts resolve, and logs a warning if that is delayed. It never fails. */
export const awaitHostResolution = (
  hosts: ReadonlyArray<string>,
  resolve: (host: string) => Promise<unknown> = lookup
): Effect.Effect<void> =>
  Effect.forEach(new Set(hosts.filter((host) => isIP(host) === 0)), (host) => {
    const found = Effect.tryPromise(() => resolve(host))
    return found.pipe(
      Effect.tapError(() => Effect.logWarning(`the host name ${host} does not resolve yet: retrying`)),
      Effect.catch(() => Effect.retry(found, Schedule.spaced("500 millis"))),
      Effect.timeoutOption(timeout),
      Effect.ignore
    )
  }, { concurrency: "unbounded", discard: true })
