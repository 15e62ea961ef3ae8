// The one reader of histories that are written as events, one for each call and one for each return, as Jepsen's. It
// pairs the events of plain operations and of transactions by the same rules. The clock is the order of the events.
import { HistoryError } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import { NOT_LOADED } from "./Format.ts"
import type { Meaning, Reading, Sink, TransactionSink } from "./Format.ts"
import { PlainEvents } from "./PlainEvents.ts"
import { Clients, isNemesis, UNNAMED } from "./processes.ts"
import { isTransaction } from "./steps.ts"
import { TimeOrder } from "./TimeOrder.ts"
import { nameOf } from "./values.ts"

/** One event, as it is written; names with or without colon, as EDN and JSON have them. */
export interface Event {
  /** Who: a number or a name. The nemesis is no client, and its events are passed over. */
  readonly process: Json | undefined
  /** `invoke`, and then `ok`, `fail` or `info`. */
  readonly type: Json | undefined
  /** Which operation. */
  readonly f: Json | undefined
  readonly value: Json | undefined
  /** The object, where events say it. */
  readonly key?: Json | undefined
  /** When; otherwise one later than the event before. */
  readonly index?: Json | undefined
  /** When, by a clock that need not be exact. */
  readonly time?: Json | undefined
  /** Why it failed, or nobody knows how it ended. */
  readonly error?: Json | undefined
  /** The database's timestamps of a transaction's snapshot and commit. */
  readonly startTs?: Json | undefined
  readonly commitTs?: Json | undefined
  /** True on a final read of Maelstrom. */
  readonly final?: Json | undefined
  /** The names of all other fields. */
  readonly ignored?: ReadonlyArray<string> | undefined
}

export type Outcome = "ok" | "fail" | "info"

/** Stores the operations of one kind, plain or transactional. A returned string says what is wrong with the event. */
export interface EventStore {
  readonly operations: number
  /** Returns the row of the new operation. */
  readonly invoke: (event: Event, client: number, clock: number, line: number) => number | string
  readonly complete: (row: number, outcome: Outcome, event: Event, clock: number) => string | undefined
}

interface Invocation {
  readonly store: EventStore
  readonly row: number
  readonly f: Json | undefined
  readonly line: number
  /** The open drain that this dequeue is a step of. */
  readonly drain: Invocation | undefined
}

const types = new Map<Json | undefined, "invoke" | Outcome>()
for (const type of ["invoke", "ok", "fail", "info"] as const) types.set(type, type).set(`:${type}`, type)

export class Events implements Sink<Event> {
  readonly #reading: Reading
  readonly #meaning: Meaning
  readonly #plain: PlainEvents
  #transactions: TransactionSink | undefined
  /** Entries stay: a Map that loses as many entries as it gets is rebuilt again and again. */
  readonly #open = new Map<number, Invocation | undefined>()
  readonly #clients = new Clients()
  /** How many events each process has that is no client. */
  readonly #others = new Map<string, number>()
  readonly #ignored = new Set<string>()
  #clock: number | undefined
  readonly #times = new TimeOrder()
  /** The first completion without an invocation. */
  #uninvoked: { readonly line: number; readonly reason: string } | undefined
  #hasProcesses = true

  constructor(reading: Reading, meaning: Meaning) {
    this.#reading = reading
    this.#meaning = meaning
    this.#plain = new PlainEvents(reading.file, meaning)
  }

  get operations(): number {
    return this.#plain.operations + (this.#transactions?.operations ?? 0)
  }

  /** Takes the next event. Returns what is wrong with it, if something is. */
  add(event: Event, line: number): string | undefined {
    const { index = null, process = null } = event
    if (index !== null && (!Number.isInteger(index) || (index as number) <= (this.#clock ?? -Infinity))) {
      return `index ${JSON.stringify(index)} is no integer larger than those before`
    }
    const clock = index === null ? (this.#clock ?? 0) + 1 : index as number
    const wrong = isNemesis(process) ? this.#passOver(process) : this.#pair(event, clock, line)
    if (wrong === undefined) this.#clock = clock
    return wrong
  }

  #pair(event: Event, clock: number, line: number): string | undefined {
    const isTransactional = isTransaction(event) && !this.#isCustom(event)
    const { process = null } = event
    if (process === null && !isTransactional) {
      return "not an event: expected process, type, f and value, and there is no process"
    }
    const client = this.#clients.clientOf(process)
    if (typeof client === "string") return client
    const type = types.get(event.type)
    const open = this.#open.get(client)
    // A nemesis by another name invokes nothing.
    const isComment = type === "info" && typeof process === "string" && open === undefined && !isTransactional
    if (isComment) return this.#passOver(process)
    if (type === undefined) return `its type is ${shown(event.type ?? null)}: expected invoke, ok, fail or info`
    if (isTransactional && this.#transactions === undefined) {
      const sink = this.#reading.transactions?.()
      if (sink === NOT_LOADED) return sink
      this.#transactions = sink
    }
    const store = isTransactional ? this.#transactions : this.#plain
    if (store === undefined) return refusalOf(event)
    this.#times.add(event, line)
    if (event.ignored !== undefined) for (const name of event.ignored) this.#ignored.add(name)
    if (!isTransactional && (event.startTs ?? event.commitTs) !== undefined) this.#ignored.add(TIMESTAMPS)

    const isStep = type === "invoke" && store === this.#plain && open?.store === store && this.#plain.joinsDrain(open.row, event)
    if (open === undefined || isStep) {
      if (type !== "invoke") return this.#completeAlone(store, type, event, client, clock, line)
      const row = store.invoke(event, client, clock, line)
      if (typeof row === "string") return row
      this.#open.set(client, { store, row, f: event.f, line, drain: open })
      return undefined
    }
    const fits = open.store !== this.#plain || (store === this.#plain && this.#plain.fits(open.row, event))
    if (type === "invoke" || !fits) {
      const [who, now] = [`process ${shown(process)}`, this.#nameOf(store, event.f)]
      const before = this.#nameOf(open.store, open.f)
      if (type !== "invoke") return `${who} completes ${now}, but invoked ${before} in line ${open.line}`
      const its = open.store === this.#plain ? `its ${before}` : "that"
      return `${who} invokes ${now} while ${its} of line ${open.line} is open`
    }
    const wrong = open.store.complete(open.row, type, event, clock)
    if (wrong === undefined) this.#open.set(client, open.drain)
    return wrong
  }

  /** A custom model gets a value that looks like a transaction. It gets `txn` only if it lists that. */
  #isCustom({ f }: Event): boolean {
    const { custom } = this.#meaning
    if (custom === undefined || typeof f !== "string") return false
    const op = this.#plain.nameOf(f)
    return op === "txn" ? custom.lists(op) : custom.defines(op)
  }

  /** A completion without an invocation is a whole operation whose call is unknown. */
  #completeAlone(
    store: EventStore,
    outcome: Outcome,
    event: Event,
    client: number,
    clock: number,
    line: number
  ): string | undefined {
    const { process = null } = event
    if (this.#uninvoked === undefined) {
      const reason = `process ${shown(process)} completes ${this.#nameOf(store, event.f)} without an invocation`
      if (this.#reading.transactions === undefined) return reason
      this.#uninvoked = { line, reason }
    }
    this.#hasProcesses &&= process !== null
    const row = store.invoke(event, process === null ? this.#clients.another(UNNAMED) : client, clock, line)
    return typeof row === "string" ? row : store.complete(row, outcome, event, clock)
  }

  #nameOf(store: EventStore, f: Json | undefined): string {
    return store === this.#plain ? this.#plain.nameOf(f) : "a transaction"
  }

  #passOver(process: Json): undefined {
    const name = nameOf(process)
    this.#others.set(name, (this.#others.get(name) ?? 0) + 1)
  }

  /** `others`: what else the file has, in words. */
  end(others: ReadonlyArray<string> = []) {
    const { emit, file } = this.#reading
    const hasTransactions = this.#transactions !== undefined
    const uninvoked = this.#uninvoked
    if (uninvoked !== undefined && !hasTransactions && this.#meaning.asTransactions !== true) {
      const reason = `${uninvoked.reason}; linearizability needs both, --level serializable does not`
      throw new HistoryError({ file, line: uninvoked.line, reason })
    }
    const disorder = uninvoked === undefined ? this.#times.disorder() : undefined
    if (disorder !== undefined) throw new HistoryError({ file, ...disorder })
    const { notes = [], ...plain } = this.#plain.end(this.#clients.names, hasTransactions)
    const times = uninvoked === undefined
      ? this.#times.notes()
      : [`line ${uninvoked.line}: ${uninvoked.reason}, so real time is unknown`]
    const ignored = [...this.#ignored]
    if (ignored.length > MAX_FIELDS) ignored.splice(MAX_FIELDS, Infinity, "and more")
    const events = [...this.#others]
      .map(([name, count]) => `${count === 1 ? "an event" : `${count} events`} of ${name}, which is no client`)
    emit({
      ...plain,
      hasTransactions,
      hasRealTime: uninvoked === undefined,
      hasProcesses: this.#hasProcesses,
      notes: [...notes, ...times, ...(ignored.length === 0 ? [] : [`ignored fields: ${ignored.join(", ")}`])],
      passedOver: [...others, ...events]
    })
  }
}

const TIMESTAMPS = "the timestamps of plain operations"
/** A note names at most so many ignored fields. */
const MAX_FIELDS = 12

const refusalOf = ({ f = null, value }: Event): string => {
  const isNamed = f === null || f === "txn" || f === ":txn"
  const what = isNamed ? "transactions (f is txn) are" : `micro-operations (${shown(value ?? null)}) are transactions, and`
  return `${what} no operations on single objects: verifyTransactions is for them`
}

const shown = (value: Json): string => JSON.stringify(value)
