/**
 * The driver of src/shards/Coordinator.ts. The driver sends the coordinator's requests and reports their outcomes; the
 * coordinator makes every decision.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { keysOf } from "../kv/Map.ts"
import type { Swap } from "../kv/Map.ts"
import type { Shard } from "../shards/Configs.ts"
import { Begin, Step, Wanted } from "../shards/Coordinator.ts"
import type { Coordinator, Event, Outcome } from "../shards/Coordinator.ts"
import type { TransactionRequest } from "../shards/Intents.ts"
import { transactionId } from "../shards/Ledger.ts"
import { startDetachedTask } from "../wire/Tasks.ts"
import { now } from "../wire/Timer.ts"
import { cleanupTimeoutMs, contended, holdMs, partsOf } from "./CrossShard.ts"
import type { OneShard } from "./CrossShard.ts"
import type { Refusal } from "./Gateway.ts"
import { transferTime, withFailure } from "./Leader.ts"
import type { Trouble } from "./Leader.ts"
import { perShard } from "./perShard.ts"
import { probeKey } from "./ShardReplies.ts"
import { TransactionSessions } from "./TransactionSessions.ts"
import type { Reserved } from "./TransactionSessions.ts"
import { Turns } from "./Turns.ts"

export interface TwoPhaseCommit<E> {
  /** Executes the swap atomically, across any shards. */
  readonly swap: (swap: Swap, deadline: number) => Effect.Effect<boolean, E>
  /** Runs a coordinator that is past its `decide` to the end. */
  readonly finish: (coordinator: Coordinator) => Effect.Effect<void>
  /** Converts a shard, if its servers can be reached. */
  readonly convert: (shard: Shard, deadline: number) => Effect.Effect<void>
}

/**
 * The maximum number of transactions in flight; further ones wait. Each transaction uses a session in its home shard.
 */
const maxInFlight = 1_024

/** A record blocks no key, so the `forget` requests of this period leave together, and share a batch and an fsync. */
const forgetDelayMs = 50

/** A home that has not replied for this long is asked before any key is locked. */
const homeSilenceMs = 1000

/** An event. `cause` says why the shard did not vote. */
interface Reported extends Event {
  readonly cause?: Trouble
}

interface Attempted {
  readonly outcome: Outcome
  /** Present: a shard could not be reached or refused, so a retry is pointless. */
  readonly cause: Trouble | undefined
}

export const twoPhaseCommit = Effect.fnUntraced(function*<E extends Refusal>(
  { leaderOf, notDone, repliedAt, sessionTimeoutMs, shardOf, unknown }: OneShard<E>
): Effect.fn.Return<TwoPhaseCommit<E>> {
  const clock = yield* Clock.Clock
  const inFlight = new Turns(maxInFlight)
  const forgetting = Latch.makeUnsafe(true)
  const sessionsOf = perShard((shard) => new TransactionSessions(leaderOf(shard!), clock, sessionTimeoutMs))

  /** Sends one request. Only `prepare` and `decide` have a `slot`. */
  const send = (
    shard: Shard,
    request: TransactionRequest,
    deadline: number,
    slot?: Reserved
  ): Effect.Effect<Reported> => {
    const sentAt = now(clock)
    return Effect.map(leaderOf(shard).transact(request, deadline), (asked): Reported => {
      const { puts, reply } = asked
      if (reply === undefined) return { type: puts === 0 ? "refused" : "timeout", shard, cause: asked }
      if (slot === undefined) return { type: reply, shard }
      if (reply === "unknown") sessionsOf(shard).discard(slot)
      else slot.usedAt = sentAt
      // The only copy of the request has found its session gone.
      return { type: reply === "unknown" && puts === 1 ? "refused" : reply, shard }
    })
  }

  /** Sends the requests of a phase after `decide` concurrently. These requests need no session. */
  const sendWanted = (m: Coordinator, deadline: number): Effect.Effect<ReadonlyArray<Reported>> => {
    const request = { type: m.phase, id: m.id } as TransactionRequest
    const shards = Wanted(m)
    return Effect.forEach(shards, (shard) => send(shard, request, deadline), { concurrency: shards.length })
  }

  /** Waits until the next `forget` requests leave. The first transaction that waits holds the timer. */
  const untilForgetting = Effect.suspend(() =>
    forgetting.closeUnsafe() ? Effect.ensuring(Effect.sleep(forgetDelayMs), forgetting.open) : forgetting.await
  )

  const finish = Effect.fnUntraced(function*(coordinator: Coordinator): Effect.fn.Return<void> {
    const deadline = now(clock) + cleanupTimeoutMs
    for (let m = coordinator; m.phase !== "done";) {
      if (m.phase === "forget") yield* untilForgetting
      m = (yield* sendWanted(m, deadline)).reduce(Step, m)
    }
  })

  const prepare = (
    m: Coordinator,
    shard: Shard,
    swap: Swap,
    timeoutMs: number,
    deadline: number
  ): Effect.Effect<Reported> =>
    Effect.flatMap(sessionsOf(shard).reserve(deadline), (slot) => {
      if ("trouble" in slot) return Effect.succeed<Reported>({ type: "refused", shard, cause: slot })
      const request = {
        type: "prepare",
        id: m.id,
        slot: { session: slot.session, seq: slot.seq },
        swap,
        timeoutMs
      } as const
      return Effect.ensuring(send(shard, request, deadline, slot), Effect.sync(() => sessionsOf(shard).release(slot)))
    })

  /** Why the home does not reply; `undefined`: it does. The log is used only if a read, which needs no fsync, is refused. */
  const askHome = Effect.fnUntraced(function*(home: Shard, deadline: number): Effect.fn.Return<Trouble | undefined> {
    const asked = yield* leaderOf(home).read([probeKey(home)], "linearizable", deadline)
    if (asked.reply !== undefined) return undefined
    return now(clock) < deadline ? (yield* send(home, { type: "convert" }, deadline)).cause : asked
  })

  const attempt = Effect.fnUntraced(function*(
    parts: ReadonlyMap<Shard, Swap>,
    timeoutMs: number,
    deadline: number
  ): Effect.fn.Return<Attempted> {
    const participants = [...parts.keys()]
    const home = participants.pop()!
    const slot = yield* sessionsOf(home).reserve(deadline)
    if ("trouble" in slot) return { outcome: "aborted", cause: slot }
    // Once `decide` is sent, only the home can end the intents. A dead one would leave other groups' keys locked.
    let cause = now(clock) - repliedAt(home) > homeSilenceMs ? yield* askHome(home, deadline) : undefined
    if (cause !== undefined) {
      sessionsOf(home).release(slot)
      return { outcome: "aborted", cause }
    }
    let m = Begin(transactionId(home, slot), participants)

    const next = (): Effect.Effect<Reported> => {
      const [shard] = Wanted(m) as [Shard]
      if (m.phase === "prepare") return prepare(m, shard, parts.get(shard)!, timeoutMs, deadline)
      if (m.phase === "decide")
        return send(shard, { type: "decide", id: m.id, swap: parts.get(shard)!, participants }, deadline, slot)
      return now(clock) < deadline
        ? send(shard, { type: "settle", id: m.id }, deadline)
        : Effect.succeed({ type: "interrupt", shard })
    }
    const decided = Effect.whileLoop({
      while: () => m.outcome === "pending",
      body: next,
      step: (event) => {
        m = Step(m, event)
        cause ??= event.cause
      }
    })
    // The rest runs without the caller, also when the caller is interrupted.
    yield* Effect.ensuring(
      decided,
      Effect.suspend(() => {
        if (m.outcome === "pending") m = Step(m, { type: "interrupt", shard: home })
        sessionsOf(home).release(slot)
        return startDetachedTask(finish(m), "end of a transaction", { startImmediately: true })
      })
    )
    return { outcome: m.outcome, cause }
  })

  const timedOut = (operation: Swap, reason: string): E => {
    const failures = keysOf(operation).map((key) => leaderOf(shardOf(key)).failures.latest)
    return notDone(operation, withFailure(reason, failures.find((failure) => failure !== undefined)))
  }

  const swap = Effect.fnUntraced(function*(operation: Swap, deadline: number): Effect.fn.Return<boolean, E> {
    const parts = partsOf(operation, shardOf)
    for (let retries = 0; now(clock) < deadline; retries++) {
      const { cause, outcome } = yield* attempt(parts, holdMs(retries) + transferTime(operation), deadline)
      if (outcome === "committed" || outcome === "mismatch") return outcome === "committed"
      if (outcome === "unknown") return yield* Effect.fail(unknown(operation, cause?.trouble ?? "the session expired"))
      if (cause !== undefined) return yield* Effect.fail(notDone(operation, cause.trouble, cause))
    }
    return yield* Effect.fail(timedOut(operation, contended))
  })

  return {
    swap: (operation, deadline) =>
      Effect.suspend(() =>
        inFlight.runWithin(
          deadline - now(clock),
          () => swap(operation, deadline),
          () => timedOut(operation, `${maxInFlight} transactions are in flight`)
        )
      ),
    finish,
    convert: (shard, deadline) => Effect.asVoid(send(shard, { type: "convert" }, deadline))
  }
})
