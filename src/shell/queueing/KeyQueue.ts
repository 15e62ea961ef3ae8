/**
 * The leader's queue for contended keys. A request that meets an intent gets a ticket, and later requests for its keys
 * line up behind it. A reservation (src/client/Reservations.ts) keeps its ticket after its reply, until it is released.
 * The queue is in memory, and only chooses when a request is proposed: the log decides what the request does.
 *
 * A request waits at its client: it is refused as locked, the queue wakes the client, and the retry finds its ticket. A
 * connection replies in order, so a request that waited here would hold up the transaction that it waits for.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { reservationOf } from "../../client/Reservations.ts"
import type { Answer } from "../../client/Servers.ts"
import { keysOf } from "../../kv/Map.ts"
import type { Operation } from "../../kv/Map.ts"
import type { Command } from "../../kv/Sessions.ts"
import type { Shard } from "../../shards/Configs.ts"
import type { DecideRequest, PrepareRequest } from "../../shards/Intents.ts"
import { bucketOf, firstHoldMs } from "../../shards/Ledger.ts"
import type { TransactionId } from "../../shards/Ledger.ts"
import { now } from "../../wire/Timer.ts"
import { Lanes } from "./Lanes.ts"
import type { Kind, Place } from "./Lanes.ts"

/** A ticket expires if the retry is this late. */
export const graceMs = 200

/** A reservation expires if it is not released within this time. So does the ticket of a request in the log. */
export const reservationMs = 1000

/** A blocked request is proposed again at least this often, since each attempt may start a recovery. */
export const retryIntervalMs = 50

/**
 * An intent that blocks for this long cannot be recovered at present. Its waiters get no ticket, which would block
 * other keys.
 */
export const stalledMs = 2 * firstHoldMs

/**
 * The maximum number of blocking intents that are tracked. An intent that ends under another leader is never reported
 * here.
 */
const maxTrackedIntents = 1000

const locked = { type: "busy", locked: true } as const
const contended = { type: "refused", reason: "ERR other requests wait for the keys" } as const

const sweepIntervalMs = 5
const maxRetryDelayMs = 250

/** A request has met this transaction's intent, and has left no trace. */
export interface Blocked {
  readonly type: "blocked"
  readonly by: TransactionId
}

export type KeyRequest = Command | PrepareRequest | DecideRequest

interface Ticket extends Place {
  expiresAt: number
  /** The intent that has blocked the latest attempt, and the time of that attempt. */
  blocked?: { readonly intent: string; readonly at: number }
  /** What the request waits for, and since when. */
  awaited?: { readonly what: string; readonly since: number }
  wake?: (() => void) | undefined
}

const operationOf = (request: KeyRequest): Operation => request.type === "command" ? request.operation : request.swap

/** The name that all retries of a request share. */
const nameOf = (shard: Shard, request: KeyRequest): string =>
  request.type === "command"
    ? `${shard} command ${request.session} ${request.seq}`
    : `${shard} ${request.type} ${request.id}`

const intentName = (shard: Shard, id: TransactionId): string => `${shard} intent ${id}`

/** Each listener is called once, at the latest when its request is retried or dropped. */
const wake = (ticket: Ticket): void => {
  ticket.wake?.()
  ticket.wake = undefined
}

/** Every result of `bucketOf`. */
const allBuckets = Array.from({ length: 4096 }, (_, bucket) => bucket)

/**
 * Versions count the writes to a hash bucket, so a lane is a bucket: a reservation keeps the versions of its keys. A
 * clear stands in all lanes of its shard, so later transactions cannot starve it.
 */
const lanesOf = (shard: Shard, operation: Operation): ReadonlySet<number> => {
  const buckets = operation.op === "clear" ? allBuckets : keysOf(operation).map(bucketOf)
  return new Set(buckets.map((bucket) => shard * 2 ** 16 + bucket))
}

const kindOf = (request: KeyRequest): Kind => {
  const operation = operationOf(request)
  const step = reservationOf(operation)?.step ?? ""
  if (request.type === "prepare" || step.endsWith("write")) return "exclusive"
  return step.endsWith("read") || operation.op === "get" ? "read" : "write"
}

export class KeyQueue {
  readonly #clock: Clock.Clock
  readonly #leads: (shard: Shard) => Effect.Effect<boolean>
  readonly #lanes = new Lanes<Ticket>()
  /** The tickets, by the name of a request, a held reservation or an intent. */
  readonly #tickets = new Map<string, Ticket>()
  /**
   * The intents that have blocked a request and are not known to have ended, with the time of the first such request.
   */
  readonly #intents = new Map<string, number>()
  #sweptAt = -Infinity

  /** `leads`: whether this server leads the shard's group. It is called only before a request is told to wait. */
  constructor(clock: Clock.Clock, leads: (shard: Shard) => Effect.Effect<boolean>) {
    this.#clock = clock
    this.#leads = leads
  }

  /** Runs `propose` if it is the request's turn. `shard` is 0 in a cluster without shards. */
  submit<R>(shard: Shard, request: KeyRequest, propose: Effect.Effect<Answer<R> | Blocked>): Effect.Effect<Answer<R>> {
    return Effect.suspend(() => {
      const operation = operationOf(request)
      const reservation = reservationOf(operation)
      if (this.#tickets.size === 0 && reservation === undefined) return this.#proposeNow(shard, request, propose)
      this.#sweep()
      const held = `${shard} reservation ${reservation?.id}`
      if (reservation?.step === "end") this.#drop(held)
      if (reservation?.step === "end" || (reservation !== undefined && this.#tickets.has(held))) {
        return Effect.map(propose, (reply) => reply.type === "blocked" ? locked : reply)
      }
      if (reservation === undefined || reservation.step === "use") {
        const waits = this.#tickets.has(nameOf(shard, request)) || this.#isContended(shard, operation)
        return waits ? this.#proposeInTurn(shard, request, propose) : this.#proposeNow(shard, request, propose)
      }
      return Effect.map(this.#proposeInTurn(shard, request, propose, held), (reply) => {
        if (reply.type !== "busy" || !reservation.step.startsWith("try-")) return reply
        this.#drop(nameOf(shard, request))
        return contended
      })
    })
  }

  /** The transaction's intent in this shard is gone, or will be before any later proposal is applied. */
  ended(shard: Shard, id: TransactionId): void {
    const intent = intentName(shard, id)
    this.#drop(intent)
    if (!this.#intents.delete(intent)) return
    for (const ticket of this.#tickets.values()) if (ticket.blocked?.intent === intent) this.#wakeInTurn(ticket)
  }

  #mustWait(ticket: Ticket): boolean {
    const { blocked } = ticket
    const isBlocked = blocked !== undefined && this.#intents.has(blocked.intent)
      && now(this.#clock) < blocked.at + retryIntervalMs
    return isBlocked || this.#lanes.ahead(ticket) > 0
  }

  #wakeInTurn(ticket: Ticket): void {
    if (ticket.wake === undefined || this.#mustWait(ticket)) return
    ticket.expiresAt = Math.min(ticket.expiresAt, now(this.#clock) + graceMs)
    wake(ticket)
  }

  #isContended(shard: Shard, operation: Operation): boolean {
    // A `get` disturbs no reservation.
    if (operation.op === "get") return false
    return lanesOf(shard, operation).values().some((lane) => this.#lanes.isBusy(lane))
  }

  #proposeNow<R>(
    shard: Shard,
    request: KeyRequest,
    propose: Effect.Effect<Answer<R> | Blocked>
  ): Effect.Effect<Answer<R>> {
    return Effect.map(propose, (reply) => reply.type === "blocked" ? this.#block(shard, request, reply) : reply)
  }

  /** `held`: the name under which a reservation keeps the ticket. */
  #proposeInTurn<R>(
    shard: Shard,
    request: KeyRequest,
    propose: Effect.Effect<Answer<R> | Blocked>,
    held?: string
  ): Effect.Effect<Answer<R>> {
    const [name, ticket] = [nameOf(shard, request), this.#ticketOf(shard, request)]
    wake(ticket)
    if (this.#mustWait(ticket)) {
      const later = this.#retryLater(name, ticket)
      return Effect.flatMap(this.#leads(shard), (leads) => {
        if (leads) return Effect.succeed(later)
        // The tickets of a former leader must not keep a client from its redirect.
        this.#drop(name)
        return this.#proposeNow(shard, request, propose)
      })
    }
    ticket.expiresAt = now(this.#clock) + reservationMs
    return Effect.map(propose, (reply) => {
      if (reply.type === "blocked") return this.#block(shard, request, reply)
      // An intent keeps the ticket for a while, because the next request would only spend an entry to meet that intent.
      const isPrepared = request.type === "prepare" && reply.type === "replied" && reply.reply === "yes"
      const heir = isPrepared ? intentName(shard, request.id) : held
      if (
        heir === undefined || reply.type !== "replied" || this.#tickets.get(name) !== ticket || this.#tickets.has(heir)
      ) this.#drop(name)
      else {
        this.#tickets.delete(name)
        this.#tickets.set(heir, ticket)
        ticket.expiresAt = now(this.#clock) + (isPrepared ? retryIntervalMs : reservationMs)
      }
      return reply
    })
  }

  #ticketOf(shard: Shard, request: KeyRequest): Ticket {
    const name = nameOf(shard, request)
    const known = this.#tickets.get(name)
    if (known !== undefined) return known
    const ticket = { kind: kindOf(request), lanes: lanesOf(shard, operationOf(request)), expiresAt: 0 }
    this.#tickets.set(name, ticket)
    this.#lanes.join(ticket)
    return ticket
  }

  #block(shard: Shard, request: KeyRequest, { by }: Blocked): Answer<never> {
    const [intent, at] = [intentName(shard, by), now(this.#clock)]
    const since = this.#intents.get(intent) ?? at
    if (this.#intents.size >= maxTrackedIntents) this.#intents.clear()
    this.#intents.set(intent, since)
    if (at - since >= stalledMs) {
      this.#drop(nameOf(shard, request))
      return locked
    }
    const ticket = this.#ticketOf(shard, request)
    ticket.blocked = { intent, at }
    return this.#retryLater(nameOf(shard, request), ticket)
  }

  /** A polling delay grows with the number of turns ahead, and with the time for which the queue has not moved. */
  #retryLater(name: string, ticket: Ticket): Answer<never> {
    const [time, ahead] = [now(this.#clock), this.#lanes.ahead(ticket)]
    const what = `${ahead} ${ticket.blocked?.intent}`
    if (ticket.awaited?.what !== what) ticket.awaited = { what, since: time }
    const retryAfterMs = Math.min(maxRetryDelayMs, Math.ceil(1 + 2 * ahead + (time - ticket.awaited.since) / 4))
    ticket.expiresAt = time + retryAfterMs + graceMs
    // Only a retry notices an expired ticket, a lost coordinator or a new leader.
    const timeoutMs = Math.min(maxRetryDelayMs, retryIntervalMs * Math.max(1, ahead))
    const listen = (listener: () => void): void => {
      if (this.#tickets.get(name) !== ticket || !this.#mustWait(ticket)) return listener()
      wake(ticket)
      ticket.wake = listener
      ticket.expiresAt = time + timeoutMs + graceMs
    }
    return { ...locked, retryAfterMs, wakeUp: { timeoutMs, listen } }
  }

  #drop(name: string): void {
    const ticket = this.#tickets.get(name)
    if (ticket === undefined) return
    this.#tickets.delete(name)
    wake(ticket)
    for (const next of this.#lanes.leave(ticket)) this.#wakeInTurn(next)
  }

  #sweep(): void {
    const time = now(this.#clock)
    if (time < this.#sweptAt + sweepIntervalMs) return
    this.#sweptAt = time
    for (const [name, { expiresAt }] of this.#tickets) if (expiresAt < time) this.#drop(name)
  }
}
