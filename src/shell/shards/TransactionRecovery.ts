/**
 * Recovery of transactions whose coordinator may be gone. Recovery is safe at any moment: the timeouts only avoid
 * aborting live transactions.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import type { Gateway } from "../../client/Gateway.ts"
import { now } from "../../wire/Timer.ts"
import { startTask } from "../../wire/Tasks.ts"
import type { Router, Unfinished } from "./Router.ts"

/**
 * A leader scans for unfinished transactions at this interval, and recovers those that it has seen for at least as
 * long.
 */
const sweepIntervalMs = 1000

/** Recovers transactions that block clients, and those that a sweep finds, for as long as the scope is open. */
export const recoverTransactions = Effect.fnUntraced(function*(
  { locked, unfinished }: Pick<Router, "locked" | "unfinished">,
  { free, recover }: Pick<Gateway["Service"], "free" | "recover">
): Effect.fn.Return<void, never, Scope.Scope> {
  const clock = yield* Clock.Clock
  const inFlight = new Set<string>()
  /** When this server first and last saw each transaction in each shard. */
  const sightings = new Map<string, { readonly firstAt: number; lastAt: number }>()

  /** A recovery that fails is started again by the next blocked request or sweep. */
  const start = (name: string, recovery: Effect.Effect<void, unknown>): Effect.Effect<unknown, never, Scope.Scope> => {
    if (inFlight.has(name)) return Effect.void
    inFlight.add(name)
    return Effect.ignore(recovery).pipe(
      Effect.ensuring(Effect.sync(() => inFlight.delete(name))),
      startTask("recovery of a transaction")
    )
  }

  const observe = ({ recovery, timeoutMs }: Unfinished): Effect.Effect<unknown, never, Scope.Scope> => {
    const name = `transaction ${recovery.id} ${recovery.phase} ${recovery.participants[0]}`
    const at = now(clock)
    const times = sightings.getOrInsert(name, { firstAt: at, lastAt: at })
    times.lastAt = at
    return at - times.firstAt < timeoutMs || recover === undefined ? Effect.void : start(name, recover(recovery))
  }

  const sweep = Effect.suspend(() => {
    for (const [name, { lastAt }] of sightings) if (now(clock) - lastAt > 3 * sweepIntervalMs) sightings.delete(name)
    return Effect.forEach(unfinished(), observe, { discard: true })
  })

  yield* Queue.take(locked).pipe(
    Effect.flatMap((blocker) =>
      typeof blocker === "string" ? start(`key ${blocker}`, free(blocker)) : observe(blocker)
    ),
    Effect.forever,
    startTask("recovery of blocking transactions")
  )
  yield* startTask(Effect.repeat(sweep, Schedule.spaced(sweepIntervalMs)), "sweep for unfinished transactions")
})
