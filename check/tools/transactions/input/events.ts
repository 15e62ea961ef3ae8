// Stores paired events of transactions as Jepsen writes them:
// `{:process 0, :type :ok, :f :txn, :value [[:append 5 1] [:r 7 [1 2]]], :index 3}`.
import { Events } from "../../linearizability/files/formats/events.ts"
import type { Event, Outcome } from "../../linearizability/files/formats/events.ts"
import type { Read, TransactionSink } from "../../linearizability/files/formats/Format.ts"
import { isStep, stepName } from "../../linearizability/files/formats/steps.ts"
import { nameOf } from "../../linearizability/files/formats/values.ts"
import { HistoryError } from "../../linearizability/history/History.ts"
import type { Json } from "../../linearizability/history/Texts.ts"
import { canonical } from "../../linearizability/history/Texts.ts"
import { addSteps } from "./addSteps.ts"
import type { ExplainedAnomaly } from "../explain/explain.ts"
import { mergeByTime } from "./merge.ts"
import { refutedMismatch, unprovenMismatch } from "./mismatches.ts"
import { plainTransactions } from "./plainOperations.ts"
import { TimestampRanks } from "./TimestampRanks.ts"
import { ABORTED, COMMITTED, INITIAL, READ, Transactions, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Workload } from "../history/Transactions.ts"

type List = ReadonlyArray<Json>

/** The row of a transaction that `--key` leaves out. */
const LEFT_OUT = -1
const MISMATCH =
  "answered false, but may have found its expected value; write its read as a transaction, [:r key value]"

export class TransactionEvents implements TransactionSink {
  readonly history = new Transactions()
  /** How the file was understood, and what of it was not checked; known after `finish`. */
  notes: ReadonlyArray<string> = []
  /** Why a history without anomalies is still undecided; known after `finish`. */
  doubt: string | undefined
  /** A compare-and-set whose false answer contradicts real time; known after `finish`. */
  refuted: ExplainedAnomaly | undefined
  readonly #file: string
  readonly #stamps = new TimestampRanks()
  /** The file's clock at each event. Calls and returns in the history are positions in this list. */
  readonly #clocks: Array<number> = [-Infinity]
  /** Are there independent tests in one, each with a key of its own? */
  #hasKeys: boolean | undefined
  /** The only one of these tests that counts. */
  readonly #only: string | undefined
  #reader: Events | undefined

  /** `init`: the initial value of every register. */
  constructor(file: string, only?: string, init: Json = null) {
    this.#file = file
    this.#only = only
    this.history.initial = this.#numberOf(init)
  }

  get operations(): number {
    return this.history.length
  }

  /** Takes the next event of a history that comes from no file. Returns what is wrong with it, if something is. */
  add(event: Event, line: number): string | undefined {
    const reading = { file: this.#file, emit: (read: Read) => this.finish(read), transactions: () => this }
    return (this.#reader ??= new Events(reading, { fail: "no-effect" })).add(event, line)
  }

  /** Ends the events that `add` took. */
  end(): void {
    this.#reader?.end()
  }

  invoke(event: Event, client: number, clock: number, line: number): number | string {
    const { key, steps } = stepsOf(event)
    if ((this.#hasKeys ??= key !== undefined) !== (key !== undefined)) return SOME_HAVE_KEYS
    if (this.#only !== undefined) {
      if (key === undefined) {
        return "--key is for transactions that are written [key [operation ...]], and this one may be on any objects"
      }
      if (nameOf(key) !== this.#only) return LEFT_OUT
    }
    const row = this.history.begin(client, this.#position(clock), line)
    this.#stamps.add(row, event)
    return this.#ask(steps) ?? row
  }

  complete(row: number, outcome: Outcome, event: Event, clock: number): string | undefined {
    if (row === LEFT_OUT) return undefined
    if (outcome === "ok") {
      const wrong = this.#answer(row, stepsOf(event).steps)
      if (wrong !== undefined) return wrong
    }
    if (outcome !== "info") this.history.end(row, outcome === "ok" ? COMMITTED : ABORTED, this.#position(clock))
    this.#stamps.add(row, event)
    return undefined
  }

  /** Adds the plain operations of the file, each as a transaction of its own, and the facts about the whole. */
  finish(read: Read): void {
    const { history } = this
    const refuse = (reason: string, line?: number): HistoryError =>
      new HistoryError({ file: this.#file, ...(line === undefined ? {} : { line }), reason })
    if (read.steps !== undefined && this.#only !== undefined) {
      throw refuse("--key is for independent tests, and these transactions may be on any objects")
    }
    const stepNotes = read.steps === undefined ? [] : addSteps(history, read.steps, this.#file)
    const plain = plainTransactions(read, this.#file, this.#hasKeys === undefined ? this.#only : undefined)
    if (this.#hasKeys === true && plain.transactions.length > 0) {
      throw refuse(SOME_HAVE_KEYS, plain.transactions[0]!.line)
    }
    const mismatches: Array<number> = []
    for (const { call, client, isMismatch, line, outcome, returned, steps } of plain.transactions) {
      const row = history.begin(client, this.#position(call), line)
      if (isMismatch) mismatches.push(row)
      // The read of a compare-and-set is known even if its outcome is not.
      const wrong = this.#ask(steps)
        ?? (outcome === COMMITTED || steps.length > 1 ? this.#answer(row, steps) : undefined)
      if (wrong !== undefined) throw refuse(wrong, line)
      if (returned !== undefined) history.end(row, outcome, this.#position(returned))
    }
    if (history.length === 0) {
      throw refuse(
        this.#only === undefined ? "no transactions" : `has no transaction on key ${JSON.stringify(this.#only)}`
      )
    }
    if (history.workload === "append" && history.initial !== INITIAL) {
      throw refuse("--init is for registers: lists begin empty")
    }
    history.timestamps = this.#stamps.ranks(history.length)
    history.hasRealTime = read.hasRealTime ?? true
    history.hasProcesses = read.hasProcesses ?? true
    if (read.steps === undefined) history.processNames = plain.processNames
    if (plain.transactions.length > 0) {
      const rows = mergeByTime(history, this.#clocks)
      const merged = mismatches.map((row) => rows[row]!)
      const unproven = unprovenMismatch(history, merged)
      if (unproven !== undefined) {
        this.doubt = `the cas of line ${history.lines.at(unproven)} ${MISMATCH}`
        this.refuted = refutedMismatch(history, merged)
      }
    }
    const { unreadable } = this.#stamps
    this.notes = [
      ...stepNotes,
      ...plain.notes,
      ...(unreadable === 0 ? [] : [`ignored timestamps that are no numbers: ${unreadable}`])
    ]
  }

  #position(clock: number): number {
    return this.#clocks.push(clock) - 1
  }

  #numberOf(value: Json): number {
    return value === null ? INITIAL : this.history.numberOf(value)
  }

  /** Adds the operations of the transaction that began last. */
  #ask(value: Json): string | undefined {
    if (!Array.isArray(value)) {
      return `${canonical(value)} is no transaction: expected a list of operations such as [:r 5 nil]`
    }
    const { history } = this
    for (const operation of value as List) {
      const name = stepName(operation)
      const [, key, given = null] = name === undefined ? [] : (operation as List)
      if (key === undefined || (operation as List).length > 3) {
        const expected = "[:r key value], [:append key element] or [:w key value]"
        return `${canonical(operation)} is no operation of a transaction: expected ${expected}`
      }
      const number = history.key(history.numberOf(key))
      if (name === "r") {
        history.add(READ, number, UNREAD)
        continue
      }
      if (given === null && history.initial === INITIAL) {
        return `${canonical(operation)} writes nil, which is what an object has at first`
      }
      const wrong = this.#isOf(name === "w" ? "register" : "append")
      if (wrong !== undefined) return wrong
      history.add(WRITE, number, this.#numberOf(given))
    }
    return undefined
  }

  #isOf(workload: Workload): string | undefined {
    this.history.workload ??= workload
    return this.history.workload === workload
      ? undefined
      : "lists and registers in one history: [:append key element] and [:w key value]"
  }

  /** What came back: the same operations, with what was read. */
  #answer(transaction: number, value: Json): string | undefined {
    const { history } = this
    const first = history.starts.at(transaction)
    const operations = (Array.isArray(value) ? value : []) as List
    const isOther = (operation: Json, i: number): boolean => {
      const name = stepName(operation)
      const [, key, given = null] = name === undefined ? [] : (operation as List)
      if (
        key === undefined || (operation as List).length > 3 || history.keys.at(i) !== history.key(history.numberOf(key))
      ) return true
      if (name === "r") return history.kinds.at(i) !== READ
      return history.kinds.at(i) !== WRITE || history.values.at(i) !== this.#numberOf(given)
        || (name === "w") !== (history.workload === "register")
    }
    if (
      operations.length !== history.endOf(transaction) - first
      || operations.some((operation, n) => isOther(operation, first + n))
    ) {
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
    if (value !== null) {
      history.workload ??= Array.isArray(value) && history.initial === INITIAL ? "append" : "register"
    }
    if (value === null || history.workload === "register") {
      history.values.set(operation, this.#numberOf(value))
      return undefined
    }
    if (!Array.isArray(value)) return `a list was read as ${canonical(value)}`
    let version = history.versions.initial(history.keys.at(operation))
    for (const element of value as List) version = history.versions.next(version, history.numberOf(element))
    history.values.set(operation, version)
    return undefined
  }
}

const SOME_HAVE_KEYS = "some transactions have a key, [key [operation ...]], and others have none"

/**
 * The steps of an event's transaction. jepsen.independent makes one test of many by writing `[key [[:r 5 nil]]]` for
 * the transaction `[[:r 5 nil]]`, and an event's `:key` means the same: objects then have that key in their names.
 */
const stepsOf = ({ key = null, value = null }: Event): { readonly key?: Json; readonly steps: Json } => {
  const steps = isStep(value) ? [value] : value
  if (!Array.isArray(steps)) return { steps }
  const [first, second] = steps as List
  const isList = Array.isArray(second) && second.every((step) => Array.isArray(step))
  if (steps.length === 2 && stepName(first) === undefined && isList) return within(first!, second as List)
  return key === null ? { steps } : within(key, steps as List)
}

const within = (key: Json, steps: List): { readonly key: Json; readonly steps: Json } => ({
  key,
  steps: steps.map((step) => (Array.isArray(step) && step.length > 1 ? step.with(1, [key, step[1]]) : step))
})
