/** Clients with sessions, and what they saw: a history in the format of `lockstep verify`. */
import { commandOf, Hear, InitClient, Invoke, outstanding } from "../../../../src/kv/Client.ts"
import type { Client } from "../../../../src/kv/Client.ts"
import { keysOf } from "../../../../src/kv/Map.ts"
import type { Add, KeyOperation, Operation as Asked, Response } from "../../../../src/kv/Map.ts"
import type { Reply, Request } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Json } from "../../../tools/linearizability/history/Texts.ts"

/** A session expires that isn't used so long. (Random executions count decisions for milliseconds.) */
const timeout = 300

/** The most commands of one client under way at a time. Each is a process of its own in the history. */
const most = 10

/** More than there are clients: so the second key of a swap has a process of its own. */
const others = 2 ** 20

interface Known {
  state: Client
  /** All it ever asked for, in order; the same again left out. */
  readonly asked: Array<Request>
  /** Of the commands it waits for: the place of each in the history, the first of a swap's. */
  readonly calls: Map<number, number>
  gone: boolean
}

/** The value field of a history's line. */
const argumentOf = (o: KeyOperation | Add): Json => o.op === "cas" ? [o.from, o.to] : "value" in o ? o.value : null

/**
 * A history has what happens to single keys. What a swap does to each must be right there; that it does so at one moment, the
 * refinement says.
 */
const onEachKey = (o: Asked): ReadonlyArray<KeyOperation | Add> => {
  if (o.op === "remove" || o.op === "clear" || o.op === "lock") throw new Error(`a scenario has no operation ${o.op}`)
  if (o.op !== "swap") return [o]
  const [from, to] = [new Map(o.from), new Map(o.to)]
  return keysOf(o).map((key): KeyOperation => {
    const [before, after] = [from.get(key), to.get(key)]
    if (after === undefined) return { op: "get", key }
    if (before !== undefined) return { op: "cas", key, from: before, to: after } as KeyOperation
    return after === null ? { op: "delete", key } : { op: "put", key, value: after }
  })
}

/** What the call of a key has answered, when this is the answer to all of it. */
const answered = (row: Operation, response: Response, operation: Asked): Partial<Operation> => {
  if (operation.op !== "swap") return { output: response }
  if (response === false) return { return: null, applied: false }
  return { output: row.op === "cas" ? true : row.op === "get" ? new Map(operation.from).get(row.key)! : null }
}

export class Clients {
  /** By call. */
  readonly history: Array<Operation> = []
  readonly #clients = new Map<number, Known>()
  readonly #invoke: typeof Invoke

  /** `invoke`: how a client's next command begins. */
  constructor(invoke: typeof Invoke = Invoke) {
    this.#invoke = invoke
  }

  /** An independent copy. */
  fork(): Clients {
    const fork = new Clients(this.#invoke)
    for (const row of this.history) fork.history.push(row)
    for (const [client, c] of this.#clients) {
      fork.#clients.set(client, { ...c, asked: [...c.asked], calls: new Map(c.calls) })
    }
    return fork
  }

  /** The state of each client that has made a request. */
  states(): ReadonlyMap<number, Client> {
    return new Map([...this.#clients].map(([client, { state }]) => [client, state]))
  }

  /** The client as it is now. */
  state(client: number): Client {
    return this.#clients.get(client)?.state ?? InitClient
  }

  /** How many different requests it has made. */
  asked(client: number): number {
    return this.#clients.get(client)?.asked.length ?? 0
  }

  /** Its last request, or the `nth` last, as it was. */
  copy(client: number, nth: number): Request | undefined {
    return this.#clients.get(client)?.asked.at(-nth)
  }

  /** What it asks again: of the calls that it waits for, the `nth`. */
  again(client: number, nth: number): Request | undefined {
    const c = this.state(client)
    const seq = outstanding(c)[nth - 1]
    return seq === undefined || this.#clients.get(client)!.gone ? undefined : commandOf(c, seq)
  }

  /** Calls that haven't returned, and may. */
  *waiting(): Generator<Operation> {
    for (const { calls, gone } of this.#clients.values()) {
      if (!gone) for (const at of calls.values()) yield* this.#rows(at)
    }
  }

  /** It asks for a session; `undefined` while it has one, or when it is gone. */
  open(client: number): Request | undefined {
    const c = this.#known(client)
    if (c.state.open || c.gone) return undefined
    const request: Request = { type: "open", timeout }
    c.asked.push(request)
    return request
  }

  /** Its next call; `undefined` without a session, with too many calls under way, or when it is gone. */
  call(client: number, operation: Asked, clock: number): Request | undefined {
    const c = this.#known(client)
    const next = c.gone || c.calls.size === most ? undefined : this.#invoke(c.state, operation)
    if (next === undefined) return undefined
    c.state = next
    const request = commandOf(next, next.seq)
    c.asked.push(request)
    c.calls.set(next.seq, this.history.length)
    for (const [n, each] of onEachKey(operation).entries()) {
      const process = (client + n * others) * most + next.seq % most
      this.history.push({ client: process, op: each.op, key: each.key, value: argumentOf(each), call: clock, return: null, output: null })
    }
    return request
  }

  /** Of the call at this place: nothing else was called at its time. */
  #rows(at: number): ReadonlyArray<Operation> {
    const { call } = this.history[at]!
    let end = at + 1
    while (this.history[end]?.call === call) end++
    return this.history.slice(at, end)
  }

  /** A reply arrives; false when it tells the client nothing. What an expired session leaves open, stays unknown. */
  hear(client: number, reply: Reply, clock: number): boolean {
    const c = this.#known(client)
    const next = c.gone ? undefined : Hear(c.state, reply)
    if (next === undefined) return false
    const { waiting } = c.state
    c.state = next
    for (const [seq, at] of c.calls) {
      if (Table.get(next.waiting, seq) !== undefined) continue
      c.calls.delete(seq)
      if (next.heard?.status !== "OK") continue
      for (const [n, row] of this.#rows(at).entries()) {
        this.history[at + n] = { ...row, return: clock, ...answered(row, next.heard.response, Table.get(waiting, seq)!) }
      }
    }
    return true
  }

  /** The client is gone, and never says how its calls ended. */
  giveUp(client: number): boolean {
    const c = this.#clients.get(client)
    if (c === undefined || c.gone || c.calls.size === 0) return false
    c.gone = true
    return true
  }

  #known(client: number): Known {
    let c = this.#clients.get(client)
    if (c === undefined) this.#clients.set(client, c = { state: InitClient, asked: [], calls: new Map(), gone: false })
    return c
  }
}
