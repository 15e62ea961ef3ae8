/** The student's clients, and the network between them and the servers, which can deliver any message again. */
import { type Call, Calls } from "./Calls.ts"
import { type Client, type ClientHost, clientIds, type Operation, operationText, quote } from "./Client.ts"
import { type Reply, replyText, type Request } from "./Client.ts"
import type { Effect, Timeline } from "./Timeline.ts"

export interface Message<Body> {
  readonly call: Call | undefined
  readonly client: number
  readonly server: number
  readonly body: Body
  readonly effect: Effect
}

/** What the clients send to. A timeline calls the server 1 `s1`, and the group 1 `g1`. */
export interface Destinations {
  readonly kind: "server" | "group"
  readonly ids: ReadonlyArray<number>
}

/** Copies a request as the network would, and throws if the student's code has built something else. */
export const copyOf = (request: Request): Request => {
  if (typeof request?.seq !== "number" || typeof request.operation?.op !== "string") {
    throw new TypeError(`${quote(request)} is not a Request`)
  }
  return { ...request, operation: { ...request.operation } }
}

export class Clients {
  readonly calls = new Calls()
  readonly requests: Array<Message<Request>> = []
  readonly replies: Array<Message<Reply>> = []
  readonly #timeline: Timeline
  readonly #destinations: Destinations
  readonly #clients = new Map<number, Client>()
  #handling: Reply | undefined

  constructor(timeline: Timeline, destinations: Destinations) {
    this.#destinations = destinations
    this.#timeline = timeline
  }

  start(create: (id: number, host: ClientHost) => Client): void {
    for (const id of clientIds) {
      const host = {
        send: (server: number, request: Request): void => this.#send(id, server, copyOf(request)),
        finish: (value: string): void => {
          this.#timeline.effect({ text: `returns ${quote(value)}` })
          this.#timeline.blame(this.calls.finished(id, value, this.#timeline.now, this.#handling))
        }
      }
      this.#timeline.invoke(`c${id}`, "Client.constructor", "", () => {
        this.#clients.set(id, create(id, host))
      })
    }
  }

  call(id: number, client: number, operation: Operation, committed: number): void {
    if (this.calls.pending(client) !== undefined) return
    const began = this.#timeline.now + 1
    this.calls.all.push({ id, client, operation, began, committed, seqs: new Set(), heard: new Set() })
    this.#invoke(client, "call", operationText(operation), (it) => it.call({ ...operation }))
  }

  timeout(client: number): void {
    this.#invoke(client, "timeout", "", (it) => it.timeout())
  }

  receive({ body, client, effect, server }: Message<Reply>): void {
    if (body.ok) this.calls.of(client, body.seq)?.heard.add(body.value)
    this.#handling = body
    this.#invoke(
      client,
      "receive",
      `${replyText(body)} from ${this.#nameOf(server)}`,
      (it) => it.receive({ ...body }),
      effect
    )
    this.#handling = undefined
  }

  #nameOf(server: number): string {
    return `${this.#destinations.kind[0]}${server}`
  }

  #invoke(client: number, method: keyof Client, text: string, work: (client: Client) => void, cause?: Effect): void {
    this.#timeline.invoke(`c${client}`, `Client.${method}`, text, () => work(this.#clients.get(client)!), cause)
  }

  #send(client: number, server: number, body: Request): void {
    const { ids, kind } = this.#destinations
    if (!ids.includes(server)) throw new RangeError(`there is no ${kind} ${server}`)
    const effect = this.#timeline.effect({ text: `sends #${body.seq} to ${this.#nameOf(server)}`, isDelivered: false })
    this.#timeline.blame(this.calls.sent(client, body, this.#timeline.current.method === "Client.call"))
    this.requests.push({ call: this.calls.of(client, body.seq), client, server, body, effect })
  }
}
