/** The reads of one life of a server, by the rules of a served one: a leader collects vouchers, and others ask it. */
import * as Raft from "../../../../src/raft/index.ts"
import { Ticket, Vouches } from "../../../../src/raft/Vouch.ts"

type Body =
  | { readonly type: "VouchRequest" | "VouchResponse" | "IndexRequest"; readonly term: Raft.Term }
  | { readonly type: "Told"; readonly index: Raft.Index }

export type ReadMessage = Body & {
  readonly source: Raft.ServerId
  readonly dest: Raft.ServerId
  readonly round: number
}

const types: ReadonlySet<string> = new Set<Body["type"]>(["VouchRequest", "VouchResponse", "IndexRequest", "Told"])

export const isReadMessage = (message: Raft.Message | ReadMessage): message is ReadMessage => types.has(message.type)

export interface Host {
  readonly server: () => Raft.Server
  readonly nextRound: () => number
  readonly send: (message: ReadMessage) => void
  readonly answer: (read: number) => void
}

/** Receives the index that a round has confirmed. */
type Waiter = (index: Raft.Index) => void

export class CoreReads {
  lastLeader: Raft.ServerId | undefined
  readonly #host: Host
  #queued: Array<Waiter> = []
  readonly #rounds = new Set<{ round: Raft.ReadRound; readonly waiters: ReadonlyArray<Waiter> }>()
  /** The index that each confirmed read waits for. */
  readonly #confirmed = new Map<number, Raft.Index>()

  constructor(host: Host) {
    this.#host = host
  }

  ask(read: number): void {
    this.#queued.push((index) => this.#confirmed.set(read, index))
    this.proceed()
  }

  receive(message: ReadMessage): void {
    const { round: number, source } = message
    const server = this.#host.server()
    switch (message.type) {
      case "VouchRequest":
        if (Vouches(server, message.term)) this.#send(source, number, { type: "VouchResponse", term: message.term })
        break
      case "VouchResponse":
        this.#offer((round) => Raft.Vouched(round, source, message.term, number))
        break
      case "IndexRequest": {
        const tell: Waiter = (index) => this.#send(source, number, { type: "Told", index })
        const ticket = Ticket(server, source, message.term)
        if (ticket !== undefined) tell(ticket)
        else if (server.role === "leader") this.#queued.push(tell)
        break
      }
      case "Told":
        this.#offer((round) => Raft.Told(round, number, message.index))
    }
    this.proceed()
  }

  /** Begins a round for the queued reads, and answers the reads that are ready. */
  proceed(): void {
    const server = this.#host.server()
    if (this.#queued.length > 0) this.#begin(server)
    for (const open of this.#rounds) {
      const index = Raft.RoundIndex(server, open.round)
      if (index === undefined) continue
      this.#rounds.delete(open)
      for (const waiter of open.waiters) waiter(index)
    }
    for (const [read, index] of this.#confirmed) {
      if (index > server.lastApplied) continue
      this.#confirmed.delete(read)
      this.#host.answer(read)
    }
  }

  /** Offers a reply to every open round, so that the core's rule decides which round it belongs to. */
  #offer(rule: (round: Raft.ReadRound) => Raft.ReadRound | undefined): void {
    for (const open of this.#rounds) open.round = rule(open.round) ?? open.round
  }

  #begin(server: Raft.Server): void {
    const round = Raft.BeginRound(server, this.#host.nextRound())
    if (round === undefined) return
    const { number, read, term } = round
    this.#rounds.add({ round, waiters: this.#queued })
    this.#queued = []
    if (read !== null) {
      for (const peer of Raft.Electors(server)) this.#send(peer, number, { type: "VouchRequest", term })
    } else if (this.lastLeader !== undefined) this.#send(this.lastLeader, number, { type: "IndexRequest", term })
  }

  #send(dest: Raft.ServerId, round: number, body: Body): void {
    this.#host.send({ ...body, round, source: this.#host.server().id, dest })
  }
}
