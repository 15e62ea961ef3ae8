// Histories that are written as events, one for each call and one for each return, as Jepsen's: pairs them into
// operations. The clock is the order of the events.
import { FAILED, HistoryError, HistoryWriter, UNKNOWN } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import type { Meaning, Reading, Sink } from "./Format.ts"
import { eventsOf } from "./earlier.ts"
import { Clients, isNemesis } from "./processes.ts"
import { mannerOf, meant, nameOf } from "./values.ts"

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
}

/** Our words for operations that Jepsen calls otherwise; an own model may have some of them itself. */
const names: Readonly<Record<string, string>> = { enqueue: "enq", dequeue: "deq" }
const builtInNames: Readonly<Record<string, string>> = { ...names, lock: "acquire", unlock: "release" }

/** An operation's name in our words. */
interface Kind {
  readonly op: string
  /** It dequeues all that is there, and is taken for so many dequeues. */
  readonly isDrain: boolean
  /** In the history. */
  readonly number: number
}

interface Invocation {
  readonly row: number
  readonly kind: Kind
  readonly key: string
  readonly line: number
}

/** The operations of a history whose events name no object are all on this one. */
const ONLY_KEY = "register"

const types = new Map<Json | undefined, "invoke" | "ok" | "fail" | "info">()
for (const type of ["invoke", "ok", "fail", "info"] as const) types.set(type, type).set(`:${type}`, type)

export class Events {
  readonly #reading: Reading
  readonly #meaning: Meaning
  readonly #writer = new HistoryWriter()
  /** By `f`, as it is written. */
  readonly #kinds = new Map<Json, Kind>()
  readonly #open = new Map<number, Invocation>()
  readonly #clients = new Clients()
  /** Events of others, by who they are. */
  readonly #others = new Map<string, number>()
  #clock: number | undefined
  readonly #times = new Order()
  /** Do events name keys? */
  #haveKeys: boolean | undefined
  /** Of keys that are no strings, what they are, by their names. */
  readonly #keyForms = new Map<string, Json>()
  /** Who takes them all, once the first is a transaction. */
  #transactions: Sink<Event> | undefined

  constructor(reading: Reading, meaning: Meaning) {
    this.#reading = reading
    this.#meaning = meaning
  }

  get operations(): number {
    return this.#transactions?.operations ?? this.#writer.length
  }

  /** Takes the next event. Returns what is wrong with it, if something is. */
  add(event: Event, line: number): string | undefined {
    if (this.#writer.length === 0 && isTransaction(event)) this.#transactions ??= this.#reading.transactions?.()
    if (this.#transactions !== undefined) return this.#transactions.add(event, line)
    const { f = null, index = null, process = null, value = null } = event
    if (index !== null && (!Number.isInteger(index) || (this.#clock !== undefined && (index as number) <= this.#clock))) {
      return `index ${JSON.stringify(index)} is no integer larger than those before`
    }
    this.#clock = index === null ? (this.#clock ?? 0) + 1 : index as number
    if (process === null) return "not an event: expected process, type, f and value, and there is no process"
    const type = types.get(event.type)
    if (isNemesis(process)) return this.#passOver(process)
    const client = this.#clients.numberOf(process)
    if (client === undefined) return `process ${JSON.stringify(process)} is neither an integer nor a name`
    // Whoever only tells what happens, as a nemesis by another name does, invokes nothing.
    if (type === "info" && typeof process === "string" && !this.#open.has(client)) return this.#passOver(process)
    if (type === undefined) return `its type is ${JSON.stringify(event.type ?? null)}: expected invoke, ok, fail or info`
    if (index === null && typeof event.time === "number") this.#times.add(event.time, line)
    const kind = this.#kinds.get(f) ?? this.#newKind(f)
    if (kind === undefined) return this.#handOver(event, line, "transactions (f is txn) are")
    if (typeof kind === "string") return kind
    if (isMicro(kind.op, value)) return this.#handOver(event, line, `micro-operations (${JSON.stringify(value)}) are transactions, and`)
    const hasKey = event.key !== undefined && event.key !== null
    const key = hasKey ? nameOf(event.key) : ONLY_KEY
    const open = this.#open.get(client)
    if (type === "invoke") {
      if (hasKey && typeof event.key !== "string") this.#keyForms.set(key, event.key!)
      if (open !== undefined) return `process ${shown(process)} invokes ${kind.op} while its ${open.kind.op} of line ${open.line} is open`
      if ((client | 0) !== client) return `process ${shown(process)} is beyond 2^31`
      if (hasKey !== (this.#haveKeys ??= hasKey)) return "some operations have a key, and others have none"
      this.#open.set(client, { row: this.#invoke(client, kind, key, value, line), kind, key, line })
      return undefined
    }
    if (open === undefined) return `process ${shown(process)} completes ${kind.op} without an invocation`
    if (open.kind !== kind || open.key !== key) {
      return `process ${shown(process)} completes ${kind.op}, but invoked ${open.kind.op} in line ${open.line}`
    }
    this.#open.delete(client)
    if (type === "info" && kind.isDrain) return "nobody knows how much this drain took: histories with such a one can't be checked"
    const { answers, hasValue } = mannerOf(kind.op)
    if (type === "ok" && event.value === undefined && !hasValue && answers === "its value") return `this ${kind.op} is ok, but has no value: what has it answered?`
    if (type === "ok") return this.#answer(open, client, value)
    if (type === "fail") this.#fail(open, value, event.error)
    return undefined
  }

  /** Only of transactions. */
  get quick(): Sink<Event>["quick"] {
    return this.#transactions?.quick
  }

  #passOver(process: Json): undefined {
    const name = nameOf(process)
    this.#others.set(name, (this.#others.get(name) ?? 0) + 1)
  }

  /** Who takes transactions takes all that came before the first of them as well. */
  #handOver(event: Event, line: number, what: string): string | undefined {
    this.#transactions = this.#reading.transactions?.()
    if (this.#transactions === undefined) return `${what} no operations on single objects: verifyTransactions is for them`
    const keyOf = (name: string) => (this.#haveKeys === true ? this.#keyForms.get(name) ?? name : undefined)
    const open = new Set(Array.from(this.#open.values(), ({ row }) => row))
    for (const earlier of eventsOf(this.#writer.end(), keyOf, (client) => this.#clients.processOf(client), (row) => open.has(row))) {
      const wrong = this.#transactions.add(earlier.event, earlier.line)
      if (wrong !== undefined) return `here is a transaction, and in line ${earlier.line} ${wrong}`
    }
    return this.#transactions.add(event, line)
  }

  /** `undefined`: transactions. */
  #newKind(f: Json): Kind | string | undefined {
    if (typeof f !== "string") return "an event without f"
    const name = f.startsWith(":") ? f.slice(1) : f
    if (name === "txn") return undefined
    const ours = this.#meaning.isOwnModel === true ? names : builtInNames
    const op = Object.hasOwn(ours, name) ? ours[name]! : name
    const isDrain = op === "drain" && this.#meaning.isOwnModel !== true
    const kind = { op, isDrain, number: this.#writer.op(isDrain ? "deq" : op) }
    this.#kinds.set(f, kind)
    return kind
  }

  #invoke(process: number, { number }: Kind, key: string, value: Json, line: number): number {
    const { texts } = this.#writer
    return this.#writer.addRow(process, number, this.#writer.key(key), texts.of(value), this.#clock!, UNKNOWN, 0, line)
  }

  /** Writes down what came back; values.ts says what it means. */
  #answer({ kind, line, row }: Invocation, client: number, value: Json): string | undefined {
    const writer = this.#writer
    if (!kind.isDrain) {
      writer.complete(row, this.#clock!, writer.texts.of(value))
      return undefined
    }
    if (!Array.isArray(value)) return "a drain answers the list of what it has dequeued"
    // One dequeue for each, all of them in this time.
    const { call, key } = writer.invocation(row)
    for (const element of value as ReadonlyArray<Json>) {
      writer.addRow(client, kind.number, key, 0, call, this.#clock!, writer.texts.of(element), line)
    }
    writer.complete(row, FAILED, 0)
    return undefined
  }

  #fail({ kind, row }: Invocation, value: Json, error: Json | undefined) {
    const writer = this.#writer
    const hasAnswered = kind.op === "cas" && this.#meaning.fail === "answered-no"
    if (!hasAnswered) writer.complete(row, FAILED, 0)
    // Where a reason stands behind it, nobody has compared anything.
    else if (error !== undefined && error !== null) {
      if (!/time|info|unknown/i.test(JSON.stringify(error))) writer.complete(row, FAILED, 0)
    } else if (Array.isArray(value)) writer.complete(row, this.#clock!, writer.texts.of(false))
    // A compare-and-set that says something else than what it wanted (":timed-out") may have happened.
  }

  /** `others`: what else the file has, in words. */
  end(others: ReadonlyArray<string> = []) {
    if (this.#transactions !== undefined) return this.#transactions.end()
    const told = this.#meaning
    const drain = [...this.#open.values()].find(({ kind }) => kind.isDrain)
    if (drain !== undefined) throw new HistoryError({ file: this.#reading.file, line: drain.line, reason: "this drain has no end, and nobody knows how much it took" })
    const disorder = this.#times.disorder()
    if (disorder !== undefined) throw new HistoryError({ file: this.#reading.file, ...disorder })
    const raw = this.#writer.end()
    const { history, notes, ...more } = meant(raw, { file: this.#reading.file, model: told.model, keys: this.#haveKeys === true ? "none" : told.keys })
    const { length, opNames, ops, outputs, returns } = history
    const reads = opNames.map((op) => op === "read" || op === "get")
    let forgotten = 0
    for (let i = 0; i < length; i++) {
      if (!reads[ops[i]!] || outputs[i] !== 0 || !Number.isFinite(returns[i]) || told.nil !== "anything") continue
      returns[i] = UNKNOWN
      forgotten++
    }
    const nil = forgotten === 0 ? [] : [`${forgotten === 1 ? "a read" : `${forgotten} reads`} of nil may have read anything; --nil absent says that nothing was there`]
    const passedOver = Array.from(this.#others, ([name, count]) => `${count === 1 ? "an event" : `${count} events`} of ${name}, which is no client`)
    this.#reading.emit({ history, ...more, notes: [...notes, ...nil], passedOver: [...others, ...passedOver] })
  }
}

const isTransaction = ({ f = null, value = null }: Event): boolean =>
  f === ":txn" || f === "txn" || (f === null && Array.isArray(value) && isMicroOperation((value as ReadonlyArray<Json>)[0]))

/** `[[:w 9 2]]`, as Elle has it, also with a key before it; or one alone, which in a compare-and-set is `[key from to]`. */
const isMicro = (op: string, value: Json): boolean => {
  if (!Array.isArray(value)) return false
  const [first, second] = value as ReadonlyArray<Json>
  return isMicroOperation(first) || (value.length === 2 && Array.isArray(second) && isMicroOperation(second[0])) || (op !== "cas" && isMicroOperation(value))
}

const isMicroOperation = (value: Json | undefined): boolean =>
  Array.isArray(value) && value.length === 3 && /^:?(?:r|w|append)$/.test(String(value[0]))

/** Looks whether events without an index are in the order of their times. */
class Order {
  #first = Infinity
  #latest = -Infinity
  #back = 0
  #line = 0

  add(time: number, line: number) {
    this.#first = Math.min(this.#first, time)
    this.#latest = Math.max(this.#latest, time)
    if (this.#latest - time <= this.#back) return
    this.#back = this.#latest - time
    this.#line = line
  }

  /** Clients take their times a little before or after their events are written; far from their places are those that were sorted otherwise. */
  disorder(): { readonly line: number; readonly reason: string } | undefined {
    if (this.#back === 0 || this.#back <= (this.#latest - this.#first) / 10) return undefined
    return { line: this.#line, reason: `the time goes back by ${this.#back}: events must be in the order in which they happened, or have an index` }
  }
}

const shown = (process: Json): string => (typeof process === "string" ? JSON.stringify(process) : String(process))
