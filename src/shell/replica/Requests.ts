/** Pending client requests: each waits first for a log index, then for its entry to be applied. */
import type * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { silent } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Entry, Index, ServerId, Term } from "../../raft/Server.ts"
import { makeReplyTimeouts } from "../../wire/ReplyTimeouts.ts"
import type { ReplyTimeouts } from "../../wire/ReplyTimeouts.ts"
import { now } from "../../wire/Timer.ts"

/** An answer, ready to be given. */
export type Told = () => void

export const tell = <A>(waiting: Deferred.Deferred<A>, answer: A): Told => () => Deferred.doneUnsafe(waiting, Effect.succeed(answer))

/** A request, and where its client waits: in several places if it was asked again meanwhile. */
export interface Asked<Request, Reply> {
  readonly request: Request
  /** As its machine has it (`once`). */
  readonly id: string | undefined
  readonly answers: Array<Deferred.Deferred<Answer<Reply>>>
}

/**
 * Requests that come while other clients wait for their answers are kept until they are as many as those, and then taken
 * together. So two batches of about half of all clients follow each other, one on its way to the disks while the leader makes
 * the next, and a single client never waits for another. So many requests are taken at once, and so are those that are as
 * long as a message.
 */
const togetherLimit = 1024
/**
 * A batch takes processor time from all servers, however few requests it has. So while clients read, and requests are fewer, a batch doesn't
 * follow the other: reads have their turn first, for so many times as long as the latest batch took, and so many milliseconds at most. More requests
 * come together meanwhile.
 */
const readsTurn = { times: 2, longest: 20 }

export class Requests<Request, Reply> {
  readonly patience: ReplyTimeouts<Deferred.Deferred<Answer<Reply>>>
  readonly #maxBatchBytes: number
  readonly #sizeOf: (request: Request) => number
  readonly #clock: Clock.Clock
  /** When the latest batch was taken, and when the last of its clients was told. */
  #began = 0
  #ended = 0
  /** Come in, and not yet taken. */
  #asked: Array<Asked<Request, Reply>> = []
  /** What they will measure in the log, in bytes. */
  #askedBytes = 0
  /** By index: the term of the entry that a client has asked for, and what it was asked for. */
  readonly #waiting = new Map<Index, { readonly term: Term; readonly asked: Asked<Request, Reply> }>()
  /** Those that can be told from others, until their answers are known. */
  readonly #byId = new Map<string, Asked<Request, Reply>>()

  /** `sizeOf`: about what a request will measure in the log, in bytes. */
  constructor(clock: Clock.Clock, maxBatchBytes: number, sizeOf: (request: Request) => number) {
    this.patience = makeReplyTimeouts(clock, (waiting, milliseconds) =>
      Deferred.doneUnsafe(waiting, Effect.succeed(silent(milliseconds))))
    this.#maxBatchBytes = maxBatchBytes
    this.#sizeOf = sizeOf
    this.#clock = clock
  }

  /** How many clients wait. */
  get size(): number {
    return this.#waiting.size + this.#asked.length
  }

  tell(waiting: Deferred.Deferred<Answer<Reply>>, answer: Answer<Reply>): Told {
    return () => {
      this.patience.forget(waiting)
      Deferred.doneUnsafe(waiting, Effect.succeed(answer))
    }
  }

  /** Lets a client that asks again wait for what it has asked before, if that is under way; whether it is. */
  joins(id: string | undefined, answer: Deferred.Deferred<Answer<Reply>>): boolean {
    const before = id === undefined ? undefined : this.#byId.get(id)
    before?.answers.push(answer)
    return before !== undefined
  }

  ask(request: Request, answer: Deferred.Deferred<Answer<Reply>>, id?: string): void {
    const asked = { request, id, answers: [answer] }
    this.#asked.push(asked)
    this.#askedBytes += this.#sizeOf(request)
    if (id !== undefined) this.#byId.set(id, asked)
  }

  /** All who wait for the request will hear this; who asks for it from now on doesn't. */
  answer({ answers, id }: Asked<Request, Reply>, answer: Answer<Reply>): Told {
    if (id !== undefined) this.#byId.delete(id)
    return () => {
      for (const waiting of answers) this.tell(waiting, answer)()
    }
  }

  /** Whether it is time to take what has been asked, while clients wait for so many reads. */
  isDue(reads: number): boolean {
    if (this.#asked.length === 0) return false
    if (this.#asked.length >= togetherLimit || this.#askedBytes >= this.#maxBatchBytes) return true
    if (this.#asked.length >= this.#waiting.size + reads) return true
    const turn = Math.min(readsTurn.times * (this.#ended - this.#began), readsTurn.longest)
    return this.#waiting.size === 0 && now(this.#clock) >= this.#ended + turn
  }

  /** What has been asked, but for what is given up by now. */
  take(): ReadonlyArray<Asked<Request, Reply>> {
    const all = this.#asked
    this.#asked = []
    this.#askedBytes = 0
    return all.filter(({ answers, id }) => {
      const isWanted = answers.some((answer) => !Deferred.isDoneUnsafe(answer))
      if (!isWanted && id !== undefined) this.#byId.delete(id)
      return isWanted
    })
  }

  /** They are in the log, from `first` on, and wait for their entries to be applied. */
  proposed(asked: ReadonlyArray<Asked<Request, Reply>>, first: Index, term: Term): void {
    this.#began = now(this.#clock)
    for (const [n, one] of asked.entries()) this.#waiting.set(first + n, { term, asked: one })
  }

  /** An entry is applied: the client that waited at its index hears what became of its request. */
  applied(index: Index, entry: Entry, reply: Reply | undefined, leader: ServerId | null): ReadonlyArray<Told> {
    const client = this.#waiting.get(index)
    if (client === undefined) return noAnswers
    this.#waiting.delete(index)
    if (this.#waiting.size === 0) this.#ended = now(this.#clock)
    // Else another leader's entry came here in its place.
    const decided = client.term === entry.term && reply !== undefined
    return [this.answer(client.asked, decided ? { type: "replied", reply } : { type: "notLeader", leader })]
  }

  /** Clients are told to ask elsewhere: their entries may still be decided, but this server won't know (6.2). */
  dismiss(leader: ServerId | null): ReadonlyArray<Told> {
    if (this.#waiting.size === 0) return noAnswers
    const all = [...this.#waiting.values()].map(({ asked }) => this.answer(asked, { type: "notLeader", leader }))
    this.#waiting.clear()
    return all
  }
}

const noAnswers: ReadonlyArray<Told> = []
