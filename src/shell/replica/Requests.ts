/** Pending client requests: each waits first for a log index, then for its entry to be applied. */
import type * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { silent } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Entry, Index, ServerId, Term } from "../../raft/Server.ts"
import { makeReplyTimeouts } from "../../wire/ReplyTimeouts.ts"
import type { ReplyTimeouts } from "../../wire/ReplyTimeouts.ts"
import { Batching } from "./Batching.ts"

/** A reply that is computed but not yet delivered. Calling the function delivers it. */
export type PreparedReply = () => void

export const tell = <A>(caller: Deferred.Deferred<A>, answer: A): PreparedReply => () =>
  Deferred.doneUnsafe(caller, Effect.succeed(answer))

/** A request and its waiting callers: one for the first attempt, and one for each retry. */
export interface PendingRequest<Request, Reply> {
  readonly request: Request
  /** The id that the state machine gives the request (`once`). */
  readonly id: string | undefined
  readonly answers: Array<Deferred.Deferred<Answer<Reply>>>
}

/** What a number, a name or a separator takes in JSON, on average. */
const scalarSize = 8

/**
 * About the length of a request in JSON, at a cost that does not grow with its strings. The estimate decides only when
 * a batch is proposed; each limit applies to the encoded entry.
 */
export const approximateSize = (value: unknown): number => {
  if (typeof value === "string") return value.length
  if (typeof value !== "object" || value === null) return scalarSize
  let size = 0
  for (const part of Array.isArray(value) ? value : Object.values(value)) size += scalarSize + approximateSize(part)
  return size
}

const isFromClient = <Request, Reply>({ answers }: PendingRequest<Request, Reply>): boolean => answers.length > 0

export class Requests<Request, Reply> {
  readonly patience: ReplyTimeouts<Deferred.Deferred<Answer<Reply>>>
  readonly batching: Batching
  readonly #maxBatchBytes: number
  readonly #sizeOf: (request: Request) => number
  /** The requests that are not yet proposed. */
  #queued: Array<PendingRequest<Request, Reply>> = []
  /** Their estimated size in the log, in bytes. */
  #queuedBytes = 0
  /** The proposed requests by log index, each with the term of its entry. */
  readonly #inFlight = new Map<Index, { readonly term: Term; readonly pending: PendingRequest<Request, Reply> }>()
  /** How many of those came from clients. The others are pulses. */
  #clientsInFlight = 0
  /** The requests that have an id, until their replies are known. */
  readonly #byId = new Map<string, PendingRequest<Request, Reply>>()

  /** `sizeOf`: the estimated size of a request in the log, in bytes. `wake` schedules a turn of the loop. */
  constructor(clock: Clock.Clock, maxBatchBytes: number, sizeOf: (request: Request) => number, wake: () => void) {
    this.patience = makeReplyTimeouts(
      clock,
      (caller, milliseconds) => Deferred.doneUnsafe(caller, Effect.succeed(silent(milliseconds)))
    )
    this.#maxBatchBytes = maxBatchBytes
    this.#sizeOf = sizeOf
    this.batching = new Batching(clock, wake)
  }

  /** The number of pending requests. */
  get size(): number {
    return this.#inFlight.size + this.#queued.length
  }

  /** The same number for the status. It also shows a leak: a request that is no longer pending, but still has its id. */
  get remembered(): number {
    return Math.max(this.size, this.#byId.size)
  }

  tell(caller: Deferred.Deferred<Answer<Reply>>, answer: Answer<Reply>): PreparedReply {
    return () => {
      this.patience.forget(caller)
      Deferred.doneUnsafe(caller, Effect.succeed(answer))
    }
  }

  /** Attaches a retry to its original request, if that is pending. Returns whether it was. */
  joins(id: string | undefined, answer: Deferred.Deferred<Answer<Reply>>): boolean {
    const original = id === undefined ? undefined : this.#byId.get(id)
    original?.answers.push(answer)
    return original !== undefined
  }

  ask(request: Request, answer: Deferred.Deferred<Answer<Reply>>, id?: string): void {
    const pending = { request, id, answers: [answer] }
    this.#queued.push(pending)
    this.#queuedBytes += this.#sizeOf(request)
    if (id !== undefined) this.#byId.set(id, pending)
    this.batching.queued(this.#clientsInFlight + this.#queued.length)
  }

  /** Prepares the reply to all current callers of the request. A later retry does not get this reply. */
  answer({ answers, id }: PendingRequest<Request, Reply>, answer: Answer<Reply>): PreparedReply {
    if (id !== undefined) this.#byId.delete(id)
    return () => {
      for (const caller of answers) this.tell(caller, answer)()
    }
  }

  /** Whether to propose the queued requests now, given the pending reads and the entries in flight in other groups. */
  isDue(reads: number, elsewhere = 0): boolean {
    const fillsMessage = this.#queuedBytes >= this.#maxBatchBytes
    // An idle group waits for no other, which may be unable to commit.
    const inFlight = this.#inFlight.size === 0 ? 0 : this.#inFlight.size + elsewhere
    return this.batching.isDue({ queued: this.#queued.length, fillsMessage, inFlight, reads })
  }

  /** Removes and returns the queued requests, without those whose callers have all given up. */
  take(): ReadonlyArray<PendingRequest<Request, Reply>> {
    const all = this.#queued
    this.#queued = []
    this.#queuedBytes = 0
    return all.filter(({ answers, id }) => {
      const isAwaited = answers.some((answer) => !Deferred.isDoneUnsafe(answer))
      if (!isAwaited && id !== undefined) this.#byId.delete(id)
      return isAwaited
    })
  }

  /** Records that the requests are in the log from index `first` on, and wait for their entries to be applied. */
  proposed(batch: ReadonlyArray<PendingRequest<Request, Reply>>, first: Index, term: Term): void {
    for (const [n, pending] of batch.entries()) this.#inFlight.set(first + n, { term, pending })
    const clients = batch.filter(isFromClient).length
    this.#clientsInFlight += clients
    this.batching.proposed(clients, this.#clientsInFlight)
  }

  /** Prepares the reply to the request that waited at the index of an applied entry. */
  applied(index: Index, entry: Entry, reply: Reply | undefined, leader: ServerId | null): ReadonlyArray<PreparedReply> {
    const client = this.#inFlight.get(index)
    if (client === undefined) return noReplies
    this.#inFlight.delete(index)
    if (isFromClient(client.pending)) this.#clientsInFlight--
    if (this.#inFlight.size === 0) this.batching.drained()
    // If the terms differ, another leader's entry has replaced that of the request.
    const decided = client.term === entry.term && reply !== undefined
    return [this.answer(client.pending, decided ? { type: "replied", reply } : { type: "notLeader", leader })]
  }

  /** Redirects the clients of all requests. Proposed ones may still commit, but this server will not know (6.2). */
  dismiss(leader: ServerId | null): ReadonlyArray<PreparedReply> {
    this.batching.stopGathering()
    if (this.size === 0) return noReplies
    const proposed = [...this.#inFlight.values()].map(({ pending }) => pending)
    const all = [...proposed, ...this.take()].map((pending) => this.answer(pending, { type: "notLeader", leader }))
    this.#inFlight.clear()
    this.#clientsInFlight = 0
    return all
  }
}

const noReplies: ReadonlyArray<PreparedReply> = []
