/**
 * The wire between two servers, in one direction, as something that can go wrong: a TCP proxy on loopback that the sender
 * dials instead of the receiver. It knows frames (src/shell/transport/Frames.ts), and that after the first, the handshake,
 * each is a message by itself: so it can lose some, double them and let them overtake each other, which TCP alone never
 * does. The same happens to the notes that the receiver sends back; its other words pass as they are. Between servers of
 * others, whose messages it doesn't know, it can only hold all that goes either way.
 */
import { createServer, connect } from "node:net"
import type { AddressInfo, Server, Socket } from "node:net"
import { FrameSplitter, longestFrame } from "../../../src/shell/transport/Frames.ts"
import { isPriorityFrame } from "../../../src/shell/transport/PriorityFrames.ts"
import type { Random } from "../../tools/support/Random.ts"

/** How the wire is. */
export interface Conditions {
  /** Nothing passes: what is under way is held until this ends, and new connections are refused. */
  readonly blocked: boolean
  /** Each frame takes so many milliseconds more, and up to `jitter` on top. */
  readonly delay: number
  readonly jitter: number
  readonly bytesPerSecond: number
  /** Per cent of the frames that get lost, arrive twice, or are overtaken by the next. */
  readonly lost: number
  readonly doubled: number
  readonly overtaken: number
}

export const fine: Conditions = {
  blocked: false,
  delay: 0,
  jitter: 0,
  bytesPerSecond: Infinity,
  lost: 0,
  doubled: 0,
  overtaken: 0
}

/** What has happened to frames, for each condition. */
export interface Toll {
  /** Frames that went through, and their bytes. */
  passed: number
  passedBytes: number
  /** Bytes that came while it was blocked, and connections refused then. */
  blockedBytes: number
  refused: number
  delayed: number
  /** Frames that had to wait for those before them, because of `bytesPerSecond`. */
  throttled: number
  lost: number
  doubled: number
  overtaken: number
}

export const noToll = (): Toll => ({
  passed: 0,
  passedBytes: 0,
  blockedBytes: 0,
  refused: 0,
  delayed: 0,
  throttled: 0,
  lost: 0,
  doubled: 0,
  overtaken: 0
})

/** Bytes of a connection that are held here before its sender has to wait. */
const room = 4 * 2 ** 20

/** A frame that is overtaken waits for the next one, but no longer than so many milliseconds. */
const patience = 100

interface Frame {
  readonly bytes: Buffer
  /** When it may go on. */
  readonly due: number
  /** It is no message, and counts for nothing. */
  readonly isSpared?: true
}

export interface LinkOptions {
  /** Whether what is sent are frames; true unless told. */
  readonly hasFrames?: boolean
  /** Asked about all that arrives: the wire to which its connection belongs, once that is known. */
  readonly wireOf?: (bytes: Buffer) => Link | undefined
}

export class Link {
  readonly toll = noToll()
  readonly options: LinkOptions
  readonly #target: number
  readonly #random: Random
  readonly #server: Server
  readonly #passages = new Set<Passage>()
  #conditions = fine

  /** A wire to a port on loopback; it listens on a port of its own. */
  static async open(target: number, random: Random, options: LinkOptions = {}): Promise<Link> {
    const link = new Link(target, random, options)
    await new Promise<void>((resolve, reject) => {
      link.#server.once("error", reject).listen(0, "127.0.0.1", resolve)
    })
    return link
  }

  private constructor(target: number, random: Random, options: LinkOptions) {
    this.options = options
    this.#target = target
    this.#random = random
    this.#server = createServer((socket) => {
      if (this.#conditions.blocked) {
        this.toll.refused++
        socket.destroy()
        return
      }
      const target = connect(this.#target, "127.0.0.1")
      this.#passages.add(new Passage(socket, target, this))
    })
  }

  add(passage: Passage): void {
    this.#passages.add(passage)
  }

  remove(passage: Passage): void {
    this.#passages.delete(passage)
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get conditions(): Conditions {
    return this.#conditions
  }

  set conditions(conditions: Conditions) {
    this.#conditions = conditions
    for (const passage of this.#passages) passage.goOn()
  }

  chance(percent: number): boolean {
    return this.#random.percent(percent)
  }

  /** Milliseconds that a frame takes now. */
  latency(): number {
    const { delay, jitter } = this.#conditions
    return delay + jitter * this.#random.fraction()
  }

  async close(): Promise<void> {
    for (const passage of this.#passages) passage.close()
    await new Promise<void>((resolve) => this.#server.close(() => resolve()))
  }
}

/** One connection through the wire. */
class Passage {
  link: Link
  readonly #sockets: ReadonlyArray<Socket>
  readonly #flows: ReadonlyArray<Flow>

  constructor(source: Socket, target: Socket, link: Link) {
    this.link = link
    this.#sockets = [source, target]
    const there = new Flow(source, target, this, "there")
    const back = new Flow(target, source, this, "back")
    this.#flows = [there, back]
    const close = () => this.close()
    source.setNoDelay(true).on("data", (chunk: Buffer) => {
      this.#findWire(chunk)
      there.receive(chunk)
    })
    source.on("end", () => there.end()).on("error", close)
    target.setNoDelay(true).on("data", (chunk: Buffer) => back.receive(chunk)).on("error", close).on("close", close)
  }

  close(): void {
    for (const flow of this.#flows) flow.stop()
    for (const socket of this.#sockets) socket.destroy()
    this.link.remove(this)
  }

  goOn(): void {
    for (const flow of this.#flows) flow.goOn()
  }

  #findWire(chunk: Buffer): void {
    const wire = this.link.options.wireOf?.(chunk)
    if (wire === undefined) return
    this.link.remove(this)
    this.link = wire
    wire.add(this)
  }
}

/** One direction of a connection: there from whoever has dialled, or back. */
class Flow {
  readonly #passage: Passage
  readonly #way: "there" | "back"
  readonly #source: Socket
  readonly #target: Socket
  readonly #splitter = new FrameSplitter(longestFrame)
  /** On their way, in the order in which they will arrive. */
  readonly #frames: Array<Frame> = []
  /** To be overtaken by the next. */
  #waiting: Frame | undefined
  #held = 0
  #greeted = false
  #ended = false
  /** When the wire has room again, at the rate it has. */
  #free = 0
  #timer: NodeJS.Timeout | undefined

  constructor(source: Socket, target: Socket, passage: Passage, way: "there" | "back") {
    this.#source = source
    this.#target = target
    this.#passage = passage
    this.#way = way
    target.on("drain", () => this.goOn())
  }

  get #link(): Link {
    return this.#passage.link
  }

  /** Nothing more comes. */
  end(): void {
    this.#ended = true
    this.goOn()
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  receive(chunk: Buffer): void {
    const { hasFrames = true } = this.#link.options
    if (hasFrames) this.#receiveFrames(chunk)
    else if (this.#way === "there") this.#enqueue(chunk)
    else this.#spare(chunk)
    if (this.#held > room) this.#source.pause()
    this.goOn()
  }

  #receiveFrames(chunk: Buffer): void {
    const bodies = this.#splitter.push(chunk)
    // Nothing that servers send; the receiver may not be trusted to hang up.
    if (typeof bodies === "string") return this.#passage.close()
    for (const body of bodies) {
      if (this.#way === "there" || isPriorityFrame(body)) this.#enqueue(withLength(body))
      else this.#spare(withLength(body))
    }
  }

  /** It waits only for what is before it, and while the wire is blocked. */
  #spare(bytes: Buffer): void {
    const { conditions, toll } = this.#link
    this.#greeted = true
    if (conditions.blocked) toll.blockedBytes += bytes.length
    this.#held += bytes.length
    this.#frames.push({ bytes, due: this.#frames.at(-1)?.due ?? 0, isSpared: true })
  }

  #enqueue(bytes: Buffer): void {
    const { conditions, toll } = this.#link
    const isMessage = this.#greeted
    this.#greeted = true
    if (conditions.blocked) toll.blockedBytes += bytes.length
    if (isMessage && this.#link.chance(conditions.lost)) {
      toll.lost++
      return
    }
    this.#held += bytes.length
    const frame = { bytes, due: this.#arrival(bytes.length) }
    if (isMessage && this.#waiting === undefined && this.#link.chance(conditions.overtaken)) {
      this.#waiting = { bytes, due: frame.due + patience }
      return
    }
    this.#frames.push(frame)
    if (this.#waiting !== undefined) {
      toll.overtaken++
      this.#frames.push({ ...this.#waiting, due: frame.due })
      this.#waiting = undefined
    }
    if (isMessage && this.#link.chance(conditions.doubled)) {
      toll.doubled++
      this.#held += bytes.length
      this.#frames.push(frame)
    }
  }

  #arrival(length: number): number {
    const { bytesPerSecond, delay, jitter } = this.#link.conditions
    const { toll } = this.#link
    const now = performance.now()
    if (delay + jitter > 0) toll.delayed++
    let sent = now
    if (bytesPerSecond !== Infinity) {
      if (this.#free > now) toll.throttled++
      this.#free = sent = Math.max(now, this.#free) + 1000 * length / bytesPerSecond
    }
    // TCP keeps the order, whatever the network does.
    return Math.max(sent + this.#link.latency(), this.#frames.at(-1)?.due ?? 0)
  }

  /** Lets through what may pass now, and comes back when the next may. */
  goOn(): void {
    clearTimeout(this.#timer)
    if (this.#link.conditions.blocked) return
    const now = performance.now()
    if (this.#waiting !== undefined && this.#waiting.due <= now) {
      this.#frames.push(this.#waiting)
      this.#waiting = undefined
    }
    while (this.#frames.length > 0 && this.#frames[0]!.due <= now && !this.#target.writableNeedDrain) {
      const { bytes, isSpared } = this.#frames.shift()!
      this.#held -= bytes.length
      if (this.#target.writable) this.#target.write(bytes)
      if (isSpared) continue
      this.#link.toll.passed++
      this.#link.toll.passedBytes += bytes.length
    }
    if (this.#held <= room) this.#source.resume()
    const next = this.#frames[0] ?? this.#waiting
    if (next === undefined) {
      if (this.#ended) this.#target.end()
    } else if (!this.#target.writableNeedDrain) {
      this.#timer = setTimeout(() => this.goOn(), Math.max(0, next.due - now))
    }
  }
}

/** A copy: the splitter's bodies are views. */
const withLength = (body: Buffer): Buffer => {
  const bytes = Buffer.allocUnsafe(4 + body.length)
  bytes.writeUInt32BE(body.length)
  body.copy(bytes, 4)
  return bytes
}
