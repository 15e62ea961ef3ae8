/** The messages in flight, and what each transport may do with them. */
import { AdapterError } from "../adapter/Adapter.ts"
import type { Sent, ServerId, Step, Transport } from "../adapter/protocol.ts"

export interface Message extends Sent {
  readonly from: ServerId
  /** The position in the transcript of the step that has sent it. */
  readonly step: number
}

const mostInFlight = 100_000

const isBetween = ({ from, to }: Message, a: ServerId, b: ServerId): boolean =>
  (from === a && to === b) || (from === b && to === a)

export class Network {
  readonly #transport: Transport
  readonly #ids = new Set<number>()
  readonly #flying = new Map<number, Message>()

  constructor(transport: Transport) {
    this.#transport = transport
  }

  /** The oldest first. */
  get inFlight(): ReadonlyArray<Message> {
    return [...this.#flying.values()]
  }

  /** On a connection, only the oldest message of each direction may arrive. */
  get deliverable(): ReadonlyArray<Message> {
    if (this.#transport !== "connections") return this.inFlight
    const directions = new Set<number>()
    return this.inFlight.filter(({ from, to }) => directions.size < directions.add(from * 2 ** 16 + to).size)
  }

  message(id: number): Message | undefined {
    return this.#flying.get(id)
  }

  mayDeliver(message: Message, keep: boolean): boolean {
    if (keep) return this.#transport === "datagrams"
    if (this.#transport !== "connections") return true
    return this.#flying.values().find(({ from, to }) => from === message.from && to === message.to) === message
  }

  /** The step that loses a message. Its server is the caller of a call, and otherwise the sender. */
  loss({ from, id, replyTo, to }: Message): Step {
    return { op: "lose", server: this.#transport === "calls" && replyTo !== undefined ? to : from, id }
  }

  between(a: ServerId, b: ServerId): ReadonlyArray<Message> {
    return this.inFlight.filter((message) => isBetween(message, a, b))
  }

  around(server: ServerId): ReadonlyArray<Message> {
    return this.inFlight.filter(({ from, to }) => from === server || to === server)
  }

  add(message: Message): void {
    if (this.#ids.has(message.id)) {
      throw new AdapterError("nonsense", `two messages have the id ${message.id}, which must be unique within a run`)
    }
    if (this.#flying.size >= mostInFlight) {
      throw new AdapterError("flooded", `the adapter has more than ${mostInFlight} messages in flight`)
    }
    this.#ids.add(message.id)
    this.#flying.set(message.id, message)
  }

  remove(message: Message): void {
    this.#flying.delete(message.id)
  }
}
