/**
 * A connection's commands that have been read but not begun. A key command takes those behind it along, as one batch.
 * Nothing can be reordered, since a batch is atomic and a connection has one request in flight.
 *
 * A batch gets one attempt. If that has no effect, because of a conflict, the quota or a limit, its first command runs
 * alone, and the connection does without that kind of batch for a while. Each command gets the reply that is its own.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { notDone } from "../../client/Gateway.ts"
import type { Refusal } from "../../client/Gateway.ts"
import { replyBytes } from "../../wire/replyParts.ts"
import { error, ProtocolError, weightOf } from "../../wire/Resp.ts"
import type { Bytes, RespValue } from "../../wire/Resp.ts"
import { startTime } from "../Histogram.ts"
import { isBlind, readsThatFit, runBatch, shardOfMember } from "./Batch.ts"
import type { Member } from "./Batch.ts"
import { alone, readModeFor } from "./Command.ts"
import type { Client, Command, Later, Surroundings } from "./Command.ts"
import { answer, batchable, find } from "./Commands.ts"
import { withTimeLeft } from "./Deadline.ts"
import { requestMetrics } from "./RequestMetrics.ts"
import type { Request, RequestReader } from "./RequestReader.ts"

/** The most memory of a batch's commands: that of about 330 short SETs. */
const maxWeight = 2 ** 18

/** A failed kind of batch pauses for so many more commands, so that a hot key or a full store wastes few attempts. */
const pauseAfterFailure = 256

/** The most reads of a batch while the size of their values is unknown. A batch with too large replies is wasted. */
const firstMaxReads = 16

/**
 * `reads` need no log entry. `writes` may have reads between them. `blindWrites` read nothing, so they cannot conflict,
 * and take the place of `writes` after a failure.
 */
type Kind = "reads" | "writes" | "blindWrites"

interface Batch {
  readonly kind: Kind
  readonly members: ReadonlyArray<Member>
}

const memoryOf = (request: Request): number =>
  request instanceof ProtocolError ? 0 : "type" in request ? replyBytes(request) : weightOf(request)

const commandOf = (request: Request): Command | undefined => Array.isArray(request) ? find(request[0]) : undefined

/** No read gets `UNKNOWN`. */
const inDoubt = ({ command }: Member, reason: string): RespValue =>
  error(command.writes === true ? `UNKNOWN ${reason}` : "BUSY not done: the batch of this read had no reply")

export class Pipeline {
  /** The memory of the requests and replies that wait here. */
  weight = 0
  readonly #reader: RequestReader
  readonly #client: Client
  readonly #server: Surroundings
  readonly #waiting: Array<Request> = []
  /** So many at the front of `#waiting` are the replies of a batch. */
  #replies = 0
  /** The number of requests that `next` has returned. */
  #position = 0
  /** For each kind, the last position at which no such batch begins. */
  readonly #pausedUntil: Record<Kind, number> = { reads: 0, writes: 0, blindWrites: 0 }
  #maxReads = firstMaxReads
  /** The batch that begins with the request that `next` has returned last. */
  #batch: Batch | undefined

  constructor(reader: RequestReader, client: Client, server: Surroundings) {
    this.#reader = reader
    this.#client = client
    this.#server = server
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** Whether the next command has run already. Its client must get the reply, even from a server that stops. */
  get hasReply(): boolean {
    return this.#replies > 0
  }

  next(): Request | undefined {
    this.#batch = undefined
    const request = this.#waiting[0] ?? this.#reader.next()
    if (request === undefined) return undefined
    this.#position++
    if (this.isEmpty) {
      // The common cases: the client has no pipeline, or the command begins no batch.
      if (this.#reader.held === 0 || this.#kindFrom(request) === undefined) return request
      this.#putFirst([request])
    }
    if (this.#replies > 0) this.#replies--
    else if (this.#waiting.length > 1 || this.#reader.held > 0) this.#batch = this.#plan(request)
    return this.#take(1)[0]
  }

  /** Begins the command that `next` has returned. `server` has the time that is left. */
  answer(words: ReadonlyArray<Bytes>, server: Surroundings): RespValue | Later {
    const batch = this.#batch
    if (batch === undefined) return answer(words, this.#client, server)
    this.#batch = undefined
    this.#take(batch.members.length - 1)
    const [deadline, start] = [server.now() + server.commandTimeout, startTime()]
    const runAlone = (): Effect.Effect<RespValue, Refusal> => {
      const leftMs = Math.floor(deadline - server.now())
      if (leftMs <= 0) return Effect.fail(notDone("the command could not begin in time"))
      const said = answer(words, this.#client, withTimeLeft(server, leftMs))
      return said.type === "later" ? said.answer : Effect.succeed(said)
    }
    return alone(
      runBatch(batch.members, server, batch.kind === "reads" ? readModeFor(this.#client) : "linearizable").pipe(
        Effect.onExit((exit) => Effect.sync(() => this.#conclude(batch, exit, start))),
        Effect.map(([reply]) => reply!),
        Effect.catch((refusal) => refusal._tag === "Unavailable" ? runAlone() : Effect.fail(refusal))
      )
    )
  }

  clear(): void {
    this.#take(Infinity)
    this.#replies = 0
    this.#batch = undefined
  }

  /** The kind of batch that this request may begin now. */
  #kindFrom(first: Request): Kind | undefined {
    const command = commandOf(first)
    if (command?.does === undefined) return undefined
    const kinds: ReadonlyArray<Kind> = command.writes === true ? ["writes", "blindWrites"] : ["reads"]
    return kinds.find((kind) => this.#position > this.#pausedUntil[kind])
  }

  /**
   * Reads on while the commands can join the first one. The reads before and after a batch of writes form batches of
   * their own, because a log entry repeats each value that it has read, and conflicts if one has changed.
   */
  #plan(first: Request): Batch | undefined {
    const kind = this.#kindFrom(first)
    if (kind === undefined) return undefined
    const members: Array<Member> = []
    let weight = 0
    let shard: ReturnType<typeof shardOfMember>
    for (let request; (request = this.#waiting[members.length] ?? this.#readAhead()) !== undefined;) {
      if (request instanceof ProtocolError || "type" in request) break
      const command = batchable(request, this.#client, this.#server)
      if (command === undefined || (weight += weightOf(request)) > maxWeight) break
      const member = { command, words: request }
      if (kind === "reads" && (command.writes === true || members.length >= this.#maxReads)) break
      if (kind === "blindWrites" && !isBlind(member, this.#server)) break
      const own = shardOfMember(member, this.#server)
      if (own === null || (members.length > 0 && own !== shard)) break
      shard = own
      members.push(member)
    }
    if (kind !== "reads") members.length = members.findLastIndex(({ command }) => command.writes === true) + 1
    return members.length > 1 ? { kind, members } : undefined
  }

  /** A request that lacks room blocks the connection only when it is the next one. */
  #readAhead(): Request | undefined {
    const request = this.#reader.next()
    this.#reader.isBlocked = false
    if (request === undefined) return undefined
    this.#waiting.push(request)
    this.weight += memoryOf(request)
    return request
  }

  /** Puts the commands after the first one back: as their replies, or as commands if the batch has had no effect. */
  #conclude({ kind, members }: Batch, exit: Exit.Exit<ReadonlyArray<RespValue>, Refusal>, start: number): void {
    const others = members.slice(1)
    if (kind === "reads") this.#maxReads = Exit.isSuccess(exit) ? Math.max(2, readsThatFit(exit.value)) : firstMaxReads
    const refusal = Exit.isFailure(exit) ? exit.cause.reasons.find(Cause.isFailReason)?.error : undefined
    if (refusal?._tag === "Unavailable") {
      this.#pausedUntil[kind] = this.#position + others.length + pauseAfterFailure
      return this.#putFirst(others.map(({ words }) => words))
    }
    const reason = refusal?.message ?? "outcome unknown: the command was interrupted"
    this.#putFirst(Exit.isSuccess(exit) ? exit.value.slice(1) : others.map((member) => inDoubt(member, reason)))
    this.#replies = others.length
    for (const _ of others) requestMetrics.latency.observeSince(start)
  }

  #putFirst(requests: ReadonlyArray<Request>): void {
    this.#waiting.unshift(...requests)
    for (const request of requests) this.weight += memoryOf(request)
  }

  #take(count: number): ReadonlyArray<Request> {
    const requests = this.#waiting.splice(0, count)
    for (const request of requests) this.weight -= memoryOf(request)
    return requests
  }
}
