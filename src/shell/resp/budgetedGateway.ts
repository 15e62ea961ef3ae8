/**
 * Counts the values that Redis commands fetch from other servers, or make, in the budget.
 *
 * Values are admitted within the budget or, if that is more, half of it and the heap that states and logs leave.
 * Otherwise the reply is `BUSY`, for a Redis read only after retries until `commandTimeout`. A read that alone fetches
 * so much gets `ERR`.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { notDone, rejected } from "../../client/Gateway.ts"
import type { Gateway, KeyAccess, Refusal } from "../../client/Gateway.ts"
import { isOverBudget, ReadMeter } from "../../client/Servers.ts"
import type { Values } from "../../client/Servers.ts"
import { operationBytes } from "../../kv/Limits.ts"
import type { ByteBudget } from "../Budget.ts"

type Access = Gateway["Service"]

const overBudget = Effect.fail(notDone(isOverBudget, { kind: "overBudget" }))

/** The longest pause before a read's first retry, in milliseconds. It doubles with each retry. */
const firstPauseMs = 50

/** One attempt. Its bytes count from their announcement until its end; from then on, the reply counts them. */
const metered = (budget: ByteBudget, read: Effect.Effect<Values, Refusal>): Effect.Effect<Values, Refusal> => {
  const parts = new Map<string, { bytes: number }>()
  let [total, isOver] = [0, false]
  let ceiling: number | undefined
  const meter = (name: string): (bytes: number) => boolean => {
    // A task that the read has started may outlive it.
    if (isOver) return () => true
    // A repeated request replaces the earlier one.
    const [part, replaced] = [{ bytes: 0 }, parts.get(name)?.bytes ?? 0]
    parts.set(name, part)
    total -= replaced
    budget.release(replaced)
    return (bytes) => {
      if (isOver || parts.get(name) !== part) return (part.bytes += bytes) <= budget.smallBytes
      if (budget.isFull) ceiling ??= budget.ceiling
      if (!budget.admitsValues(total + bytes, ceiling)) return false
      part.bytes += bytes
      total += bytes
      budget.take(bytes)
      return true
    }
  }
  return Effect.provideService(read, ReadMeter, meter).pipe(
    Effect.ensuring(Effect.sync(() => {
      isOver = true
      budget.release(total)
    })),
    // A read that has had most of the room for itself would fail again.
    Effect.mapError((refusal) =>
      refusal.kind === "overBudget" && total > 0.9 * (ceiling ?? Infinity)
        ? rejected(`ERR a read of more than ${total} bytes from other servers (--max-old-space-size)`)
        : refusal
    ),
    Effect.tap((values) =>
      budget.admitsValues(values.reduce((sum, value) => sum + (value?.length ?? 0), 0)) ? Effect.void : overBudget
    )
  )
}

const wrapped = (gateway: Access, wrap: (access: KeyAccess) => Partial<KeyAccess>): Access => ({
  ...gateway,
  ...wrap(gateway),
  ...gateway.reserve && {
    reserve: (keys, timeoutMs, work) =>
      gateway.reserve!(keys, timeoutMs, (holder) => work({ ...holder, ...wrap(holder) }))
  }
})

/** A read without room drops all that it has fetched before it retries, so reads never wait for each other's parts. */
export const withBudgetedReads = (gateway: Access, budget: ByteBudget, now: () => number, usualMs: number): Access =>
  wrapped(gateway, ({ read }) => ({
    read: (keys, timeoutMs = usualMs, mode) => {
      const attempt = (leftMs: number, pauseMs: number): Effect.Effect<Values, Refusal> =>
        Effect.suspend(() => {
          const deadline = now() + leftMs
          return Effect.catch(
            metered(budget, read(keys, leftMs, mode)),
            (refusal) =>
              refusal.kind === "overBudget" && now() + pauseMs < deadline
                ? Effect.flatMap(
                  Random.nextBetween(0, pauseMs),
                  (ms) => Effect.delay(attempt(deadline - now() - ms, 2 * pauseMs), ms)
                )
                : Effect.fail(refusal)
          )
        })
      return attempt(timeoutMs, firstPauseMs)
    }
  }))

/** For commands whose writes can be far larger than their requests. A write counts twice, since its entry is a copy. */
export const withBudgetedWrites = (gateway: Access, budget: ByteBudget): Access =>
  wrapped(gateway, ({ execute }) => ({
    execute: (operation, timeoutMs) => {
      const bytes = 2 * operationBytes(operation)
      return bytes <= budget.smallBytes ? execute(operation, timeoutMs) : Effect.acquireUseRelease(
        Effect.suspend(() => budget.admitsValues(bytes) ? Effect.succeed(budget.take(bytes)) : overBudget),
        () => execute(operation, timeoutMs),
        () => Effect.sync(() => budget.release(bytes))
      )
    }
  }))
