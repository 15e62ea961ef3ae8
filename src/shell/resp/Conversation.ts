/**
 * One client's conversation: bytes in, and for each command its answer out, in the order of the commands. It knows no
 * socket: only when to stop reading, and when somebody doesn't.
 *
 * What it holds is bounded. A command is taken out of the bytes only when it can begin: not while a plain command is
 * under way, too many or too large others are, or the client doesn't take its answers. Meanwhile the bytes wait, and if many do,
 * nothing more is read. Answers that wait share the memory of what they tell until they leave.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import type { Buffer } from "node:buffer"
import { defaultLimits, exceeded, limitsFor } from "../../kv/Limits.ts"
import type { Limits } from "../../kv/Limits.ts"
import { startTime } from "../Histogram.ts"
import type { Client, Later, Surroundings } from "./Command.ts"
import { answer } from "./Commands.ts"
import { requestLimitsOf } from "./requestLimits.ts"
import { requestMetrics } from "./RequestMetrics.ts"
import { replyBytes, replyParts } from "../../wire/replyParts.ts"
import { type Bytes, CommandParser, encode, error, type Protocol, ProtocolError, type RespValue, tooLarge } from "../../wire/Resp.ts"

/** The way back to the client. */
export interface Output {
  /** Whether it takes more at once; else wait for `drained`. */
  readonly write: (bytes: Bytes) => boolean
  /** No more will be written. */
  readonly end: () => void
  /** Call `receive` no more, for now; and again. */
  readonly pause: () => void
  readonly resume: () => void
}

/** Runs it, at once as far as it goes. */
export type Fork = <A>(effect: Effect.Effect<A>) => Fiber.Fiber<A>

/** Commands of one client that may be under way at once. */
const underWayLimit = 1024
/** The memory that they may take, about: as much as a leader has uncommitted. */
const weightLimit = defaultLimits.frame
/** Bytes of memory that an argument takes beside its content, about. */
const wordOverhead = 32
/** Bytes that may wait, not understood, before nothing more is read; and bytes of answers that leave at once. */
const heldLimit = 65_536
const flushLimit = 65_536

/** An answer, when it is there. */
interface Slot {
  /** A long array is encoded part by part, as the client takes it. */
  bytes: Bytes | Iterator<Bytes, undefined> | undefined
  /** The memory that its command takes, about. */
  readonly weight: number
  /** Takes the slow path if the fast path of a read stays silent; `undefined`: the slot is not on the fast path. */
  hurry: (() => void) | undefined
  /** Waits no longer; `undefined`: it waits for nothing. */
  breakOff: (() => void) | undefined
}

const encoded = (said: RespValue, protocol: Protocol): Slot["bytes"] =>
  said.type === "array" && replyBytes(said) > flushLimit ? replyParts(said, protocol) : encode(said, protocol)

const weightOf = (words: ReadonlyArray<Bytes>): number => words.reduce((sum, word) => sum + wordOverhead + word.length, 0)

/** Conversations that go on in a moment. They do so together: a microtask for each would cost more than what it does. */
let woken: Array<() => void> = []
const soon = (go: () => void): void => {
  if (woken.push(go) > 1) return
  queueMicrotask(() => {
    const all = woken
    woken = []
    for (const go of all) go()
  })
}

export class Conversation {
  readonly #client: Client
  readonly #server: Surroundings
  readonly #output: Output
  readonly #fork: Fork
  readonly #limits: Limits
  readonly #parser: CommandParser
  /** Answers that are not there yet, and those behind them. */
  readonly #slots: Array<Slot> = []
  /** The sum of the slots' weights. */
  #weight = 0
  /** Runs while reads wait on the fast path. */
  #watchdog: Fiber.Fiber<void> | undefined
  #out: Bytes = ""
  /** A plain command is under way. */
  #busy = false
  /** The client takes answers. */
  #writable = true
  #paused = false
  #woken = false
  /** Nothing comes in any more. */
  #heardAll = false
  #over = false

  constructor(
    client: Client,
    server: Surroundings,
    output: Output,
    fork: Fork
  ) {
    this.#client = client
    this.#server = server
    this.#output = output
    this.#fork = fork
    const limits = limitsFor(server.limits)
    this.#limits = { ...limits, words: Math.min(limits.words, requestLimitsOf(server).words) }
    this.#parser = new CommandParser({ arguments: this.#limits.words, bytes: this.#limits.command })
    client.pushes.attach({ wake: () => this.#wake(), close: () => this.#close() })
  }

  receive(chunk: Buffer): void {
    if (this.#over || this.#client.leaving) return
    this.#parser.push(chunk)
    this.#go()
  }

  /** The client will say nothing more; it still wants to hear the answers. */
  heardAll(): void {
    this.#heardAll = true
    this.#go()
  }

  /** What was written has left. */
  drained(): void {
    this.#writable = true
    this.#go()
  }

  /** The client is gone: nobody wants to hear what is under way, and nothing more is written. */
  abandon(): void {
    this.#over = true
    this.#watchdog?.interruptUnsafe()
    this.#client.pushes.endSources()
    for (const slot of this.#slots.splice(0)) slot.breakOff?.()
  }

  /** Takes no more commands. Those under way are broken off, and answered as such. */
  stop(): void {
    this.#client.leaving = true
    for (const slot of [...this.#slots]) slot.breakOff?.()
    this.#go()
  }

  /** Like `stop`, but does not wait for a client that does not read. A command may call this, so it acts later. */
  #close(): void {
    this.#client.leaving = true
    queueMicrotask(() => {
      this.stop()
      if (!this.#over) this.#end()
    })
  }

  #end(): void {
    this.abandon()
    this.#output.end()
  }

  get #mayBegin(): boolean {
    return !this.#busy && this.#writable && !this.#client.leaving && this.#slots.length < underWayLimit
      && this.#weight < weightLimit
  }

  /** Begins what may begin, and lets go what may go. */
  #go(): void {
    if (this.#over) return
    this.#flush()
    while (this.#mayBegin) {
      const command = this.#parser.next()
      if (command === undefined) break
      this.#queuePushes()
      this.#begin(command)
      if (this.#out.length >= flushLimit) this.#flush()
    }
    if (this.#client.leaving) this.#client.pushes.endSources()
    this.#flush()
    const finished = this.#client.leaving || (this.#heardAll && this.#mayBegin)
    if (finished && this.#slots.length === 0 && this.#out === "") return this.#end()
    this.#throttle()
    this.#client.pushes.reportDrain()
  }

  /** Puts the buffered pushes before the reply of the next command. */
  #queuePushes(): void {
    const bytes = this.#client.pushes.take()
    if (bytes === "") return
    this.#slots.push({ bytes, weight: bytes.length, hurry: undefined, breakOff: undefined })
    this.#weight += bytes.length
  }

  #begin(command: ReadonlyArray<Bytes> | typeof tooLarge | ProtocolError): void {
    const { transaction } = this.#client
    const said = this.#answer(command)
    // Any refusal between MULTI and EXEC aborts the transaction. So does a defect, whose reply comes later.
    if (transaction !== undefined && (said.type === "error" || said.type === "later")) transaction.isBroken = true
    const heard = this.#client.unheard === 0
    if (!heard) this.#client.unheard--
    if (said.type === "later") return this.#expect(said, heard, Array.isArray(command) ? weightOf(command) : 0)
    requestMetrics.count(said)
    if (heard) this.#put(said)
  }

  #answer(command: ReadonlyArray<Bytes> | typeof tooLarge | ProtocolError): RespValue | Later {
    if (command instanceof ProtocolError) {
      this.#client.leaving = true
      return error(`ERR ${command.message}`)
    }
    if (command === tooLarge) {
      return error(`ERR command of more than ${this.#limits.words} words or ${this.#limits.command} bytes`)
    }
    try {
      return answer(command, this.#client, this.#server)
    } catch (defect) {
      return { type: "later", alone: true, answer: Effect.die(defect) }
    }
  }

  #put(said: RespValue): void {
    const bytes = encode(said, this.#client.protocol)
    // The common case: nothing waits.
    if (this.#slots.length === 0) this.#out += bytes
    else this.#slots.push({ bytes, weight: 0, hurry: undefined, breakOff: undefined })
  }

  #expect(later: Later, heard: boolean, weight: number): void {
    const { alone } = later
    const start = startTime()
    // Whatever the client changes in the meantime.
    const { protocol } = this.#client
    const slot: Slot = { bytes: undefined, weight, hurry: undefined, breakOff: undefined }
    const tell = (reply: RespValue) => {
      if (slot.bytes !== undefined) return
      // Only reads get here with so long a reply: EXEC measures its own before it writes.
      const said = reply.type === "array" && replyBytes(reply) > this.#limits.reply ? error(exceeded.reply(this.#limits)) : reply
      // A command whose client has disconnected has no reply.
      if (!this.#over) {
        requestMetrics.count(said)
        requestMetrics.latency.observeSince(start)
      }
      slot.bytes = heard ? encoded(said, protocol) : ""
      slot.hurry = slot.breakOff = undefined
      if (alone) this.#busy = false
      this.#wake()
    }
    const wait = () => {
      slot.hurry = undefined
      const fiber = this.#fork(later.answer)
      slot.breakOff = () => fiber.interruptUnsafe()
      fiber.addObserver((exit) => tell(this.#outcome(exit, alone)))
    }
    this.#slots.push(slot)
    this.#weight += weight
    if (alone) this.#busy = true
    if (later.soon === undefined) wait()
    else {
      slot.breakOff = () => tell(brokenOff(alone))
      slot.hurry = wait
      later.soon((said) => {
        if (slot.hurry === undefined) return
        if (said !== undefined) tell(said)
        else wait()
      })
      if (slot.hurry !== undefined) this.#watch()
    }
    // It is there at once, and nothing waits.
    if (typeof slot.bytes === "string" && this.#slots.length === 1) {
      this.#out += slot.bytes
      this.#weight -= this.#slots.pop()!.weight
    }
  }

  /**
   * The fast path of a read has no timeout, since a timer would cost more than the read. One timer for the connection
   * sends all reads that wait there to the slow path, which ends by `commandTimeout`.
   */
  #watch(): void {
    this.#watchdog ??= this.#fork(Effect.map(Effect.sleep(this.#server.commandTimeout / 4), () => {
      this.#watchdog = undefined
      for (const slot of this.#slots.slice()) slot.hurry?.()
    }))
  }

  /** Goes on in a moment: who has answered has more to do first, and other answers may come with it. */
  #wake(): void {
    if (this.#woken || this.#over) return
    this.#woken = true
    soon(() => {
      this.#woken = false
      this.#go()
    })
  }

  #flush(): void {
    while (this.#writable) {
      let ready = 0
      for (let bytes; this.#out.length < flushLimit && (bytes = this.#slots[ready]?.bytes) !== undefined;) {
        const part = typeof bytes === "string" ? bytes : bytes.next().value
        this.#out += part ?? ""
        if (typeof bytes === "string" || part === undefined) this.#weight -= this.#slots[ready++]!.weight
      }
      if (ready > 0) this.#slots.splice(0, ready)
      if (this.#slots.length === 0) this.#out += this.#client.pushes.take()
      if (this.#out === "") return
      const out = this.#out
      this.#out = ""
      this.#writable = this.#output.write(out)
    }
  }

  #throttle(): void {
    const full = !this.#mayBegin && this.#parser.held > heldLimit
    if (full === this.#paused) return
    this.#paused = full
    if (full) this.#output.pause()
    else this.#output.resume()
  }

  #outcome(exit: Exit.Exit<RespValue>, alone: boolean): RespValue {
    if (Exit.isSuccess(exit)) return exit.value
    if (Cause.hasInterruptsOnly(exit.cause)) return brokenOff(alone)
    // A mistake of ours: this command suffers from it, and no other.
    this.#fork(Effect.logError("a command failed with an internal error", exit.cause))
    return error("UNKNOWN outcome unknown: internal error")
  }
}

const brokenOff = (alone: boolean): RespValue => error(alone ? "UNKNOWN outcome unknown: this server stops" : "NOTLEADER")
