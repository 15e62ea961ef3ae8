/**
 * A connection's commands that have been read but not begun. A write takes the key commands behind it along, as one
 * batch. Nothing can be reordered, since a batch is atomic and a connection has one request in flight.
 *
 * A batch gets one attempt. If that has no effect, because of a conflict, the quota or a limit, its commands run one at
 * a time, and each gets the reply that is its own.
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
import { runBatch, shardOfMember } from "./Batch.ts"
import type { Member } from "./Batch.ts"
import { alone } from "./Command.ts"
import type { Client, Later, Surroundings } from "./Command.ts"
import { answer, batchable, find } from "./Commands.ts"
import { withTimeLeft } from "./Deadline.ts"
import { requestMetrics } from "./RequestMetrics.ts"
import type { Request, RequestReader } from "./RequestReader.ts"

/** The most memory of a batch's commands: that of about 330 short SETs. */
const maxWeight = 2 ** 18

/** So many more commands run alone after a failed batch, so that a hot key or a full store wastes few attempts. */
const singlesAfterFailure = 256

const memoryOf = (request: Request): number =>
  request instanceof ProtocolError ? 0 : "type" in request ? replyBytes(request) : weightOf(request)

const isKeyWrite = (request: Request): boolean => {
  const command = Array.isArray(request) ? find(request[0]) : undefined
  return command?.does !== undefined && command.writes === true
}

/** No read gets `UNKNOWN`. */
const inDoubt = ({ command }: Member, reason: string): RespValue =>
  error(command.writes === true ? `UNKNOWN ${reason}` : "BUSY not done: the writes around this read had no reply")

export class Pipeline {
  /** The memory of the requests and replies that wait here. */
  weight = 0
  readonly #reader: RequestReader
  readonly #client: Client
  readonly #server: Surroundings
  readonly #waiting: Array<Request> = []
  /** So many at the front of `#waiting` are the replies of a batch. */
  #replies = 0
  /** So many of the next commands run alone. */
  #singles = 0
  /** The batch that begins with the request that `next` has returned last. */
  #batch: ReadonlyArray<Member> | undefined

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
    if (this.isEmpty) {
      const request = this.#reader.next()
      if (request === undefined) return undefined
      // The common cases: the client has no pipeline, or the command begins no batch.
      if (this.#singles === 0 && (this.#reader.held === 0 || !isKeyWrite(request))) return request
      this.#putFirst([request])
    }
    if (this.#replies > 0) this.#replies--
    else if (this.#singles > 0) this.#singles--
    else if (this.#waiting.length > 1 || this.#reader.held > 0) this.#plan()
    return this.#take(1)[0]
  }

  /** Begins the command that `next` has returned. `server` has the time that is left. */
  answer(words: ReadonlyArray<Bytes>, server: Surroundings): RespValue | Later {
    const members = this.#batch
    if (members === undefined) return answer(words, this.#client, server)
    this.#batch = undefined
    this.#take(members.length - 1)
    const [deadline, start] = [server.now() + server.commandTimeout, startTime()]
    const runAlone = (): Effect.Effect<RespValue, Refusal> => {
      const leftMs = Math.floor(deadline - server.now())
      if (leftMs <= 0) return Effect.fail(notDone("the command could not begin in time"))
      const said = answer(words, this.#client, withTimeLeft(server, leftMs))
      return said.type === "later" ? said.answer : Effect.succeed(said)
    }
    return alone(
      runBatch(members, server).pipe(
        Effect.onExit((exit) => Effect.sync(() => this.#conclude(members.slice(1), exit, start))),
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

  /** Reads on while the commands can join the first one. Their batch ends with its last write. */
  #plan(): void {
    const members: Array<Member> = []
    let weight = 0
    let shard: ReturnType<typeof shardOfMember>
    for (let request; (request = this.#waiting[members.length] ?? this.#readAhead()) !== undefined;) {
      if (request instanceof ProtocolError || "type" in request) break
      const command = batchable(request, this.#client, this.#server)
      if (command === undefined || (members.length === 0 && command.writes !== true)) break
      if ((weight += weightOf(request)) > maxWeight) break
      const member = { command, words: request }
      const own = shardOfMember(member, this.#server)
      if (own === null || (members.length > 0 && own !== shard)) break
      shard = own
      members.push(member)
    }
    const batch = members.slice(0, members.findLastIndex(({ command }) => command.writes === true) + 1)
    if (batch.length > 1) this.#batch = batch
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

  /** Puts the commands after the first one back: as their replies, or to run alone if the batch has had no effect. */
  #conclude(others: ReadonlyArray<Member>, exit: Exit.Exit<ReadonlyArray<RespValue>, Refusal>, start: number): void {
    const refusal = Exit.isFailure(exit) ? exit.cause.reasons.find(Cause.isFailReason)?.error : undefined
    if (refusal?._tag === "Unavailable") {
      this.#singles = others.length + singlesAfterFailure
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
