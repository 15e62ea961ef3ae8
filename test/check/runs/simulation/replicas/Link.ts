/** One direction between two simulated servers: the real send queue and framing, on a connection with a bandwidth. */
import type { ByteBudget } from "../../../../../src/shell/Budget.ts"
import type { Parcel } from "../../../../../src/shell/Transport.ts"
import { isFragment, Reassembler } from "../../../../../src/shell/transport/Fragments.ts"
import { FrameSplitter, longestFrame } from "../../../../../src/shell/transport/Frames.ts"
import { decodeParcels } from "../../../../../src/shell/transport/Parcels.ts"
import type { Way } from "../../../../../src/shell/transport/Parcels.ts"
import { SendQueue } from "../../../../../src/shell/transport/SendQueue.ts"
import type { SendLimits, Sink } from "../../../../../src/shell/transport/SendQueue.ts"
import type { Clock } from "../../../../../check/runs/simulation/rules/Clock.ts"

export interface LinkOptions extends Way {
  readonly clock: Clock
  readonly budget: ByteBudget
  readonly limits: SendLimits
  readonly bytesPerMs: number
  readonly latencyMs: number
  readonly deliver: (parcel: Parcel) => void
  readonly count: (what: string) => void
}

interface Connection {
  /** Written, and not yet transmitted. */
  buffered: Buffer
  isTransmitting: boolean
  readonly splitter: FrameSplitter
  readonly reassembler: Reassembler
}

const wellFormed = <A>(found: ReadonlyArray<A> | string): ReadonlyArray<A> => {
  if (typeof found === "string") throw new Error(found)
  return found
}

export class Link implements Sink {
  readonly queue: SendQueue
  /** The number of bytes that have arrived. */
  received = 0
  /** The receiver does not read. */
  isHung = false
  readonly #options: LinkOptions
  #connection: Connection | undefined

  constructor(options: LinkOptions) {
    this.#options = options
    this.queue = new SendQueue(() => {}, options.budget, options.limits)
  }

  connect(): void {
    const splitter = new FrameSplitter(longestFrame)
    this.#connection = { buffered: Buffer.alloc(0), isTransmitting: false, splitter, reassembler: new Reassembler() }
    this.queue.connected(new Set(["groups", "parts"]))
    this.flush()
  }

  /** Loses the connection, and all bytes in flight. */
  disconnect(): void {
    this.#connection = undefined
    this.queue.away()
  }

  flush(): void {
    if (this.#connection !== undefined) this.queue.flush(this)
  }

  get writableLength(): number {
    return this.#connection?.buffered.length ?? 0
  }

  get writableNeedDrain(): boolean {
    return this.writableLength >= this.#options.limits.large
  }

  cork(): void {}

  write(bytes: Buffer): boolean {
    this.#connection!.buffered = Buffer.concat([this.#connection!.buffered, bytes])
    return !this.writableNeedDrain
  }

  /** Transmits the next bytes, without regard to the boundaries of frames. */
  uncork(): void {
    const connection = this.#connection!
    if (connection.isTransmitting || this.isHung || this.writableLength === 0) return
    const { bytesPerMs, latencyMs } = this.#options
    const packet = connection.buffered.subarray(0, 1500)
    connection.isTransmitting = true
    this.#after(packet.length / bytesPerMs, () => {
      connection.buffered = connection.buffered.subarray(packet.length)
      connection.isTransmitting = false
      this.#after(latencyMs, () => this.#receive(connection, packet))
      this.flush()
    })
  }

  /** The event is lost with the current connection. */
  #after(ms: number, event: () => void): void {
    const connection = this.#connection
    this.#options.clock.after(ms, () => this.#connection === connection && event())
  }

  #receive({ reassembler, splitter }: Connection, packet: Buffer): void {
    const { count, deliver, latencyMs } = this.#options
    const decode = (body: Buffer): void => wellFormed(decodeParcels(this.#options, body)).forEach(deliver)
    this.received += packet.length
    for (const body of wellFormed(splitter.push(packet))) {
      if (!isFragment(body)) {
        decode(body)
        continue
      }
      count("fragments")
      wellFormed(reassembler.push(body)).forEach(decode)
      this.#after(latencyMs, () => {
        this.queue.taken()
        this.flush()
      })
    }
  }
}
