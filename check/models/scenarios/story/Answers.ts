/** The clients of a story: which servers they have asked, and what they hear when those apply what was asked. */
import { requestIn } from "../../../../src/kv/Encoding.ts"
import { apply, InitKV } from "../../../../src/kv/Sessions.ts"
import type { Applied, KV, Request } from "../../../../src/kv/Sessions.ts"
import { lastIndex, termAt } from "../../../../src/raft/Server.ts"
import type { Index, Server, ServerId, Term } from "../../../../src/raft/Server.ts"
import { MachineAt } from "../../../../src/raft/World.ts"
import type { Taken } from "../cluster/Cluster.ts"
import type { Act } from "./Act.ts"
import { Clients } from "./Clients.ts"
import { directly } from "./Moment.ts"
import type { Around } from "./Moment.ts"

/** What a client does. */
export type ClientAct = Extract<Act, { client: number }>

/** What these applied values make of the map; and the reply to the last of them. */
export const mapAt = (values: ReadonlyArray<string>, aroundLast: Around = directly): { readonly kv: KV; readonly last: Applied | undefined } => {
  let [kv, last]: [KV, Applied | undefined] = [InitKV, undefined]
  // A machine of a story remembers every value, also those that a snapshot has replaced.
  for (const [n, value] of values.entries()) {
    const entry = requestIn({ term: 0, type: "command", value })
    const around = n === values.length - 1 ? aroundLast : directly
    last = entry === undefined ? undefined : around(() => apply(kv, n + 1, entry))
    kv = last?.kv ?? kv
  }
  return { kv, last }
}

/** What the server has applied amounts to, if it is entries of clients. */
export const mapOf = (s: Server): KV => mapAt(MachineAt(s, s.lastApplied)).kv

export class Answers {
  readonly clients: Clients
  /** By server, then index: whom to answer, if the entry there is still that of the term. */
  readonly #waiting = new Map<ServerId, Map<Index, { readonly client: number; readonly term: Term }>>()

  constructor(clients: Clients = new Clients()) {
    this.clients = clients
  }

  /** An independent copy. */
  fork(): Answers {
    const fork = new Answers(this.clients.fork())
    for (const [server, waiting] of this.#waiting) fork.#waiting.set(server, new Map(waiting))
    return fork
  }

  /** The client's request; `undefined`: it has none of that kind. */
  request(act: ClientAct, clock: number): Request | undefined {
    switch (act.type) {
      case "open":
        return this.clients.open(act.client)
      case "call":
        return this.clients.call(act.client, act.operation, clock)
      case "again":
        return this.clients.again(act.client, act.nth)
      case "echo":
        return this.clients.copy(act.client, act.nth)
      case "giveUp":
        return undefined
    }
  }

  /** The server, as it is now, has put the client's request at the end of its log. */
  taken({ id, log }: Server, client: number): void {
    const index = lastIndex(log)
    const waiting = this.#waiting.get(id) ?? new Map<Index, { readonly client: number; readonly term: Term }>()
    this.#waiting.set(id, waiting.set(index, { client, term: termAt(log, index) }))
  }

  /** A step was taken: who waits for what it applies hears of it, if `heard`. Returns those clients. */
  observe({ action, step: { server: s } }: Taken, clock: number, heard: boolean, around: Around): ReadonlyArray<number> {
    const replied: Array<number> = []
    const waiting = this.#waiting.get(s.id)
    if (action === "RestartAction") this.#waiting.delete(s.id)
    else if (waiting !== undefined) {
      for (const [index, { client, term }] of waiting) {
        if (index > s.lastApplied) continue
        waiting.delete(index)
        // What a snapshot stands for was applied elsewhere.
        if (action !== "ApplyAction" || termAt(s.log, index) !== term || !heard) continue
        if (this.clients.hear(client, mapAt(MachineAt(s, index), around).last!.reply, clock)) replied.push(client)
      }
    }
    return replied
  }
}
