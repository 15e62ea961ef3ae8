/**
 * One client's conversation: bytes in, and for each command its answer out, in the order of the commands. It knows no
 * socket: only when to stop reading, and when somebody doesn't.
 *
 * What it holds is bounded. A command is taken out of the bytes only when it can begin: not while a plain command is
 * under way, too many others are, or the client doesn't take its answers. Meanwhile the bytes wait, and if many do,
 * nothing more is read. Answers that wait share the memory of what they tell until they leave.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import type { Buffer } from "node:buffer"
import { startTime } from "../Histogram.ts"
import { bytesLimit } from "./Command.ts"
import type { Client, Later, Surroundings } from "./Command.ts"
import { answer } from "./Commands.ts"
import { requestMetrics } from "./RequestMetrics.ts"
import { type Bytes, CommandParser, encode, error, ProtocolError, type RespValue, tooLarge } from "../../wire/Resp.ts"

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
/** Words of a command: between servers, an MSETNX of 400,000 keys has five for each. */
const wordsLimit = 2 ** 21
/** Bytes that may wait, not understood, before nothing more is read; and bytes of answers that leave at once. */
const heldLimit = 65_536
const flushLimit = 65_536

/** An answer, when it is there. */
interface Slot {
  bytes: Bytes | undefined
  /** Waits no longer; `undefined`: it waits for nothing. */
  breakOff: (() => void) | undefined
}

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
  readonly #parser: CommandParser
  /** Answers that are not there yet, and those behind them. */
  readonly #slots: Array<Slot> = []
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
    this.#parser = new CommandParser({ arguments: wordsLimit, bytes: bytesLimit(server.limits) })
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
    for (const slot of this.#slots.splice(0)) slot.breakOff?.()
  }

  /** Takes no more commands. Those under way are broken off, and answered as such. */
  stop(): void {
    this.#client.leaving = true
    for (const slot of [...this.#slots]) slot.breakOff?.()
    this.#go()
  }

  get #mayBegin(): boolean {
    return !this.#busy && this.#writable && !this.#client.leaving && this.#slots.length < underWayLimit
  }

  /** Begins what may begin, and lets go what may go. */
  #go(): void {
    if (this.#over) return
    this.#flush()
    while (this.#mayBegin) {
      const command = this.#parser.next()
      if (command === undefined) break
      this.#begin(command)
      if (this.#out.length >= flushLimit) this.#flush()
    }
    this.#flush()
    const finished = this.#client.leaving || (this.#heardAll && this.#mayBegin)
    if (finished && this.#slots.length === 0 && this.#out === "") {
      this.#over = true
      return this.#output.end()
    }
    this.#throttle()
  }

  #begin(command: ReadonlyArray<Bytes> | typeof tooLarge | ProtocolError): void {
    const { transaction } = this.#client
    const said = this.#answer(command)
    // Any refusal between MULTI and EXEC aborts the transaction. So does a defect, whose reply comes later.
    if (transaction !== undefined && (said.type === "error" || said.type === "later")) transaction.isBroken = true
    const heard = this.#client.unheard === 0
    if (!heard) this.#client.unheard--
    if (said.type === "later") return this.#expect(said, heard)
    requestMetrics.count(said)
    if (heard) this.#put(said)
  }

  #answer(command: ReadonlyArray<Bytes> | typeof tooLarge | ProtocolError): RespValue | Later {
    if (command instanceof ProtocolError) {
      this.#client.leaving = true
      return error(`ERR ${command.message}`)
    }
    if (command === tooLarge) {
      return error(`ERR command of more than ${wordsLimit} words or ${bytesLimit(this.#server.limits)} bytes`)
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
    else this.#slots.push({ bytes, breakOff: undefined })
  }

  #expect(later: Later, heard: boolean): void {
    const { alone } = later
    const start = startTime()
    // Whatever the client changes in the meantime.
    const { protocol } = this.#client
    const slot: Slot = { bytes: undefined, breakOff: undefined }
    const tell = (said: RespValue) => {
      if (slot.bytes !== undefined) return
      // A command whose client has disconnected has no reply.
      if (!this.#over) {
        requestMetrics.count(said)
        requestMetrics.latency.observeSince(start)
      }
      slot.bytes = heard ? encode(said, protocol) : ""
      slot.breakOff = undefined
      if (alone) this.#busy = false
      this.#wake()
    }
    const wait = () => {
      const fiber = this.#fork(later.answer)
      slot.breakOff = () => fiber.interruptUnsafe()
      fiber.addObserver((exit) => tell(this.#outcome(exit, alone)))
    }
    this.#slots.push(slot)
    if (alone) this.#busy = true
    if (later.soon === undefined) wait()
    else {
      slot.breakOff = () => tell(brokenOff(alone))
      later.soon((said) => {
        if (said !== undefined) tell(said)
        else if (slot.bytes === undefined) wait()
      })
    }
    // It is there at once, and nothing waits.
    if (slot.bytes !== undefined && this.#slots.length === 1) this.#out += this.#slots.pop()!.bytes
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
      for (let bytes; this.#out.length < flushLimit && (bytes = this.#slots[ready]?.bytes) !== undefined; ready++) {
        this.#out += bytes
      }
      if (ready > 0) this.#slots.splice(0, ready)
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
    this.#fork(Effect.logError(exit.cause))
    return error("UNKNOWN outcome unknown: internal error")
  }
}

const brokenOff = (alone: boolean): RespValue => error(alone ? "UNKNOWN outcome unknown: this server stops" : "NOTLEADER")
