// Transactions as Jepsen writes them: `{:process 0, :type :ok, :f :txn, :value [[:append 5 1] [:r 7 [1 2]]], :index 3}`.
import { HistoryError } from "../linearizability/history/History.ts"
import type { Json } from "../linearizability/history/Texts.ts"
import { canonical } from "../linearizability/history/Texts.ts"
import type { Event } from "../linearizability/files/formats/events.ts"
import { Clients, isNemesis } from "../linearizability/files/formats/processes.ts"
import { nameOf } from "../linearizability/files/formats/values.ts"
import { plainIn } from "./plain.ts"
import type { Plain } from "./plain.ts"
import { LIST, NOTHING, OTHERWISE, QuickEvent } from "./QuickEvent.ts"
import { TimestampRanks } from "./TimestampRanks.ts"
import { ABORTED, COMMITTED, INITIAL, READ, Transactions, UNREAD, WRITE } from "./Transactions.ts"
import type { Workload } from "./Transactions.ts"

const types = new Map<Json | undefined, "invoke" | "ok" | "fail" | "info">()
for (const type of ["invoke", "ok", "fail", "info"] as const) types.set(type, type).set(`:${type}`, type)

const kinds = new Map<Json | undefined, Workload | "read">([[":r", "read"], ["r", "read"], [":append", "append"], ["append", "append"], [":w", "register"], ["w", "register"]])

type List = ReadonlyArray<Json>

/** Pairs events into transactions. */
export class TransactionEvents {
  readonly history = new Transactions()
  readonly stamps = new TimestampRanks()
  readonly #file: string
  readonly #clients = new Clients()
  /** Of each client, what it has invoked and is not over. */
  readonly #open = new Map<number, number>()
  /** Of open transactions that were written as plain operations, what they are. */
  readonly #plain = new Map<number, Plain>()
  #position = 0
  #index = -Infinity
  readonly #event = new QuickEvent()
  /** Are there independent tests in one, each with a key of its own? */
  #hasKeys: boolean | undefined
  /** Only this one of them counts; and whose transactions are passed over for it. */
  readonly #only: string | undefined
  readonly #passedOver = new Set<number>()

  constructor(file: string, only?: string) {
    this.#file = file
    this.#only = only
  }

  get operations(): number {
    return this.history.length
  }

  /** Takes the next event. Returns what is wrong with it, if something is. */
  add(event: Event, line: number): string | undefined {
    const { index = null, process = null, type: written, value = null } = event
    this.#position++
    if (index !== null) {
      if (!Number.isInteger(index) || (index as number) <= this.#index) return `index ${JSON.stringify(index)} is no integer larger than those before`
      this.#index = index as number
    }
    if (isNemesis(process)) return undefined
    // Where nobody says who asks, it is one client.
    const client = process === null ? 0 : this.#clients.numberOf(process)
    if (client === undefined || (client | 0) !== client) return `process ${JSON.stringify(process)} is neither an integer of 32 bits nor a name`
    const open = this.#open.get(client)
    const type = types.get(written)
    if (type !== "invoke" && this.#passedOver.delete(client)) return undefined
    if (type === "info" && typeof process === "string" && open === undefined) return undefined
    if (type === undefined) return `its type is ${JSON.stringify(written ?? null)}: expected invoke, ok, fail or info`
    if (type === "invoke") {
      if (open !== undefined) return `process ${canonical(process)} invokes a transaction while that of line ${this.history.lines.at(open)} is open`
      const plain = plainIn(event)
      if (typeof plain === "string") return plain
      const asked = plain?.asked ?? value
      const [key] = independent(asked) ?? []
      if ((this.#hasKeys ??= key !== undefined) !== (key !== undefined)) return "some transactions have a key, [key [operation ...]], and others have none"
      if (this.#only !== undefined && key === undefined) return "--key is for transactions that are written [key [operation ...]], and this one may be on any objects"
      if (key !== undefined && this.#only !== undefined && nameOf(key) !== this.#only) {
        this.#passedOver.add(client)
        return undefined
      }
      const begun = this.history.begin(client, this.#position, line)
      this.#open.set(client, begun)
      if (plain !== undefined) this.#plain.set(begun, plain)
      return this.#invoke(withoutKey(asked))
    }
    if (open === undefined) return `process ${canonical(process)} completes a transaction without an invocation`
    this.stamps.add(open, event)
    const plain = this.#plain.get(open)
    this.#open.delete(client)
    this.#plain.delete(open)
    if (type === "ok") {
      this.history.end(open, COMMITTED, this.#position)
      return this.#answer(open, plain === undefined ? withoutKey(value) : plain.answered(value))
    }
    if (type === "fail") this.history.end(open, ABORTED, this.#position)
    return undefined
  }

  /** Takes the event at `at` if it is written in the usual way and fits; answers where it ends, or -1. */
  readonly quick = (bytes: Uint8Array, at: number, line: number): number => {
    const { history } = this
    if (this.#hasKeys === true || this.#only !== undefined) return OTHERWISE
    const event = this.#event
    const end = event.read(bytes, at)
    if (end === OTHERWISE || (event.index !== OTHERWISE && event.index <= this.#index)) return OTHERWISE
    const client = this.#clients.numberOf(event.process)!
    const open = this.#open.get(client)
    if ((open === undefined) !== (event.type === "invoke") || (event.workload !== undefined && event.workload !== (history.workload ??= event.workload))) return OTHERWISE
    if (event.type === "ok" && !this.#isAnswer(open!, event)) return OTHERWISE
    this.#position++
    if (event.index !== OTHERWISE) this.#index = event.index
    if (open === undefined) {
      this.#hasKeys = false
      this.#open.set(client, history.begin(client, this.#position, line))
      for (let n = 0; n < event.kinds.length; n++) {
        const kind = event.kinds.at(n)
        history.add(kind, history.key(event.keys.at(n)), kind === READ ? UNREAD : event.values.at(n))
      }
      return end
    }
    this.#open.delete(client)
    if (event.type !== "info") history.end(open, event.type === "ok" ? COMMITTED : ABORTED, this.#position)
    if (event.type === "ok") this.#take(open, event)
    return end
  }

  /** Has the event the operations that were invoked, and answers that the workload can have? */
  #isAnswer(transaction: number, { keys, kinds, values }: QuickEvent): boolean {
    const { history } = this
    const first = history.starts.at(transaction)
    if (kinds.length !== history.endOf(transaction) - first) return false
    for (let n = 0; n < kinds.length; n++) {
      const [i, value] = [first + n, values.at(n)]
      if (kinds.at(n) !== history.kinds.at(i) || history.key(keys.at(n)) !== history.keys.at(i)) return false
      if (kinds.at(n) === WRITE ? value !== history.values.at(i) : value !== NOTHING && (value === LIST) !== (history.workload === "append")) return false
    }
    return true
  }

  #take(transaction: number, { elements, ends, kinds, values }: QuickEvent) {
    const { history } = this
    const first = history.starts.at(transaction)
    for (let n = 0, element = 0; n < kinds.length; n++) {
      if (kinds.at(n) === WRITE) continue
      let read = values.at(n)
      if (read === NOTHING) read = INITIAL
      else if (read === LIST) {
        read = history.versions.initial(history.keys.at(first + n))
        for (; element < ends.at(n); element++) read = history.versions.next(read, elements.at(element))
      }
      history.values.set(first + n, read)
    }
  }

  #invoke(value: Json): string | undefined {
    if (!Array.isArray(value)) return `${canonical(value)} is no transaction: expected a list of operations such as [:r 5 nil]`
    const { history } = this
    for (const operation of value as List) {
      const [name, key, given = null] = Array.isArray(operation) ? (operation as List) : []
      const kind = kinds.get(name)
      if (kind === undefined || key === undefined || (operation as List).length > 3) {
        return `${canonical(operation)} is no operation of a transaction: expected [:r key value], [:append key element] or [:w key value]`
      }
      const number = history.key(history.numberOf(key))
      if (kind === "read") {
        history.add(READ, number, UNREAD)
        continue
      }
      if (given === null) return `${canonical(operation)} writes nil, which is what an object has at first`
      const wrong = this.#isOf(kind)
      if (wrong !== undefined) return wrong
      history.add(WRITE, number, history.numberOf(given))
    }
    return undefined
  }

  #isOf(workload: Workload): string | undefined {
    this.history.workload ??= workload
    return this.history.workload === workload ? undefined : "lists and registers in one history: [:append key element] and [:w key value]"
  }

  /** What came back: the same operations, with what was read. */
  #answer(transaction: number, value: Json): string | undefined {
    const { history } = this
    const first = history.starts.at(transaction)
    const operations = (Array.isArray(value) ? value : []) as List
    const isOther = (operation: Json, i: number): boolean => {
      const [name, key, given = null] = Array.isArray(operation) ? (operation as List) : []
      const isRead = kinds.get(name) === "read"
      if (key === undefined || history.keys.at(i) !== history.key(history.numberOf(key))) return true
      return isRead ? history.kinds.at(i) !== READ : history.kinds.at(i) !== WRITE || history.values.at(i) !== history.numberOf(given)
    }
    if (operations.length !== history.endOf(transaction) - first || operations.some((operation, n) => isOther(operation, first + n))) {
      return `${canonical(value)} are not the operations that were invoked in line ${history.lines.at(transaction)}`
    }
    for (const [n, operation] of operations.entries()) {
      if (history.kinds.at(first + n) !== READ) continue
      const wrong = this.#read(first + n, (operation as List)[2] ?? null)
      if (wrong !== undefined) return wrong
    }
    return undefined
  }

  #read(operation: number, value: Json): string | undefined {
    const { history } = this
    if (value === null) {
      history.values.set(operation, INITIAL)
      return undefined
    }
    if (history.workload === undefined) this.#isOf(Array.isArray(value) ? "append" : "register")
    if (history.workload === "register") {
      history.values.set(operation, history.numberOf(value))
      return undefined
    }
    if (!Array.isArray(value)) return `a list was read as ${canonical(value)}`
    let version = history.versions.initial(history.keys.at(operation))
    for (const element of value as List) version = history.versions.next(version, history.numberOf(element))
    history.values.set(operation, version)
    return undefined
  }

  end() {
    if (this.history.length > 0) return
    throw new HistoryError({ file: this.#file, reason: this.#only === undefined ? "no transactions" : `has no transaction on key ${JSON.stringify(this.#only)}` })
  }
}

/**
 * jepsen.independent makes one test of many by writing `[key [[:r 5 nil]]]` for the transaction `[[:r 5 nil]]`: then object 5 of
 * one key is another one than that of the next.
 */
const independent = (value: Json): readonly [Json, List] | undefined => {
  if (!Array.isArray(value) || value.length !== 2) return undefined
  const [key, operations] = value as List
  const isKey = !Array.isArray(key) || !kinds.has(key[0] as Json)
  return isKey && Array.isArray(operations) && operations.every((operation) => Array.isArray(operation)) ? [key!, operations as List] : undefined
}

/** Objects have the key in their names. */
const withoutKey = (value: Json): Json => {
  const [key, operations] = independent(value) ?? []
  if (key === undefined) return value
  return operations!.map((operation) => {
    const [name, object, ...more] = operation as List
    return object === undefined ? operation : [name!, [key, object], ...more]
  })
}
