// The online search of one object.
//
// At any moment an operation that is still open is one of unknown outcome: it may have taken effect, or not. So the
// history is linearizable at this moment exactly when the search has a configuration left. When the outcome becomes
// known, the search goes back to the call of this operation, and takes it from there once more with the outcome:
// operations that came in between are few, as many as are concurrent. So a violation is found at the very return that
// makes it one.
import { prefixesOf } from "../explain/prefixes.ts"
import { ValueLabels } from "../../pages/ValueLabels.ts"
import { withLabels } from "../history/reportLabels.ts"
import { describeOperation } from "../history/describe.ts"
import { COMPLETED } from "../history/History.ts"
import type { Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { OPEN } from "../history/Procedure.ts"
import type { Budget } from "../history/Procedure.ts"
import type { Json } from "../history/Texts.ts"
import { Breadth, within } from "../procedures/breadth.ts"
import type { Moment } from "../procedures/breadth.ts"
import { Machine } from "../procedures/machine.ts"
import { limited } from "../procedures/work.ts"
import { bytesOf } from "./bytesOf.ts"
import type { Limits, OnlineKeyResult, Violation } from "./online.ts"

/** One operation on an object, as far as it is known. */
interface Entry {
  x: Operation
  /** The size of its value and its output. */
  bytes: number
  kind: number
  /** Its rank among the returns, or OPEN. */
  returned: number
  /** The place of its call among the events. */
  at: number
  /** While its outcome may become known: where the search was at its call. */
  moment: Moment | undefined
}

/** What an object has come to, and stays with. */
type End =
  | { readonly verdict: "illegal"; readonly violation: Violation }
  | { readonly verdict: "unknown"; readonly reason: "time" | "memory" }

/** One object. Its operations have numbers from 0, in the order of their calls. */
export class OnlineObject {
  readonly #key: string
  readonly #model: Model
  readonly #limits: Limits
  #machine: Machine
  #search: Breadth
  /** Calls (`i`) and returns (`~i`) since the past was forgotten. */
  #events: Array<number> = []
  readonly #entries = new Map<number, Entry>()
  /** Those whose outcome may become known, by call. */
  readonly #open = new Set<Entry>()
  /** The sizes of the entries' values and outputs. A violation keeps them. */
  #valueBytes = 0
  #called = 0
  #returned = 0
  #end: End | undefined

  constructor(key: string, model: Model, limits: Limits) {
    this.#key = key
    this.#model = model
    this.#limits = limits
    this.#machine = new Machine(model)
    this.#search = new Breadth(this.#machine)
  }

  get hasEnded(): boolean {
    return this.#end !== undefined
  }

  get bytes(): number {
    let bytes = 1000 + this.#valueBytes + 500 * this.#entries.size + 16 * this.#events.length + this.#search.bytes
    for (const { moment } of this.#open) bytes += moment!.rows.byteLength + moment!.links.byteLength
    return bytes
  }

  result(): OnlineKeyResult {
    return { key: this.#key, operations: this.#called, ...(this.#end ?? { verdict: "ok" }) }
  }

  invoke(x: Operation): number {
    if (this.#end !== undefined) return this.#called++
    const entry: Entry = {
      x,
      bytes: bytesOf(x.value),
      kind: this.#machine.kind(x),
      returned: OPEN,
      at: this.#events.length,
      moment: this.#search.save()
    }
    const i = this.#called++
    this.#entries.set(i, entry)
    this.#valueBytes += entry.bytes
    this.#open.add(entry)
    this.#events.push(i)
    this.#search.call(i, entry.kind, OPEN)
    return i
  }

  complete(i: number, time: number, output: Json | undefined): Violation | undefined {
    const entry = this.#entries.get(i)
    if (this.#end !== undefined || entry === undefined) return undefined
    // A feed ends its operations with `applied: true` at Infinity, after all others. Those can still wait.
    const known: Operation = output === undefined
      ? { ...entry.x, applied: true, ...time !== Infinity && { [COMPLETED]: true } }
      : { ...entry.x, return: time, output }
    const kind = this.#machine.kind(known)
    const asOpen = { ...entry }
    entry.bytes += bytesOf(output)
    this.#valueBytes += entry.bytes - asOpen.bytes
    entry.x = known
    entry.kind = kind
    entry.returned = ++this.#returned
    this.#events.push(~i)
    return this.#close(i, entry, asOpen)
  }

  unknown(i: number): void {
    const entry = this.#entries.get(i)
    if (this.#end !== undefined || entry === undefined) return
    this.#open.delete(entry)
    entry.moment = undefined
    this.#forget()
  }

  fail(i: number): Violation | undefined {
    const entry = this.#entries.get(i)
    if (this.#end !== undefined || entry === undefined) return undefined
    const asOpen = { ...entry }
    entry.x = { ...entry.x, applied: false }
    this.#events[entry.at] = NOTHING
    return this.#close(i, entry, asOpen)
  }

  /** The outcome of operation `i` has become known: takes everything from its call on once more. */
  #close(i: number, entry: Entry, asOpen: Entry): Violation | undefined {
    this.#open.delete(entry)
    entry.moment = undefined
    let end: boolean | "time" | "memory"
    try {
      end = this.#replay(asOpen.moment!, entry.at)
    } catch (error) {
      // The model has thrown. The search lacks the events after that one, and would blame a correct operation later.
      if (this.#reopen(i, entry, asOpen) !== true) this.giveUp("time")
      throw error
    }
    if (end === true) {
      if (entry.x.applied === false) this.#drop(i, entry)
      this.#forget()
      return undefined
    }
    if (end !== false) {
      this.giveUp(end)
      return undefined
    }
    const violation = withLabels(new ValueLabels(), () => this.#explain(i, entry, asOpen))
    this.#stop({ verdict: "illegal", violation })
    return violation
  }

  /** Goes back to the moment before event `from`, and takes all events from there. Is there a configuration left? */
  #replay(moment: Moment, from: number): boolean | "time" | "memory" {
    const budget = this.#budget()
    // The call of a read asks the model about every possible state.
    return this.#searchFrom(moment, () => limited(budget, () => this.#takeEvents(from, budget), (limit) => limit))
  }

  #searchFrom<A>(moment: Moment, run: () => A): A {
    return this.#machine.search(() => {
      this.#search.restore(moment)
      return run()
    })
  }

  #takeEvents(from: number, budget: Budget): boolean | "time" | "memory" {
    for (let e = from; e < this.#events.length; e++) {
      const event = this.#events[e]!
      if (event === NOTHING) continue
      if (event < 0) {
        const left = within(budget, this.#search.return(~event))
        if (left !== true) return left
        continue
      }
      const entry = this.#entries.get(event)!
      if (entry.moment !== undefined) entry.moment = this.#search.save()
      this.#search.call(event, entry.kind, entry.returned)
    }
    return true
  }

  /** Goes back to the moment before the outcome of operation `i` became known. Its outcome then stays unknown. */
  #reopen(i: number, entry: Entry, asOpen: Entry): boolean | "time" | "memory" {
    if (entry.returned !== OPEN) this.#events.pop()
    this.#entries.set(i, { ...asOpen, bytes: entry.bytes, moment: undefined })
    this.#events[asOpen.at] = i
    return this.#replay(asOpen.moment!, asOpen.at)
  }

  #explain(i: number, entry: Entry, asOpen: Entry): Violation {
    const known = entry.x
    const isThere = this.#reopen(i, entry, asOpen) === true
    const numbers = [...this.#entries.keys()]
    const places = new Map(numbers.map((number, place) => [number, place]))
    const place = (number: number) => places.get(number)!
    const operation = (number: number) => this.#entries.get(number)!.x
    const found = isThere
      ? this.#searchFrom(
        this.#search.save(),
        () => prefixesOf(this.#search, numbers, operation, { i, known }, this.#machine, this.#budget())
      )?.map(({ prefix }) => prefix)
      : undefined
    const words = `client ${known.client}'s ${describeOperation(this.#model, known)}`
    const before = known.applied === false ? this.#returned : this.#returned - 1
    return {
      key: this.#key,
      reason: known.applied === false
        ? `${words}, but no order of what had returned does without it`
        : `${words} has no place in any order of what had returned before it`,
      operations: numbers.map((number) => (number === i ? known : operation(number))),
      blocked: place(i),
      before,
      prefixes: (found ?? []).map((prefix) => ({
        ...prefix,
        order: prefix.order.map(place),
        next: prefix.next.map(({ row, why }) => ({ row: place(row), why }))
      }))
    }
  }

  #drop(i: number, entry: Entry): void {
    this.#entries.delete(i)
    this.#valueBytes -= entry.bytes
  }

  /** Forgets what nobody can change any more, if there is enough of it or memory is short. */
  #forget() {
    this.#search.tidy(Array.from(this.#open, (entry) => entry.moment!))
    const isFull = this.bytes > this.#limits.memoryBytes
    const [oldest] = this.#open
    const at = oldest?.at ?? this.#events.length
    if ((isFull || at >= this.#limits.remembered) && 2 * at >= this.#events.length)
      this.#begin(oldest?.moment ?? this.#search.save(), at)
    if (isFull && !this.hasEnded && this.bytes > this.#limits.memoryBytes) this.giveUp("memory")
  }

  /** Lets the history begin at a moment, the one before event `at`. */
  #begin(moment: Moment, at: number) {
    this.#machine = new Machine(this.#model, this.#machine)
    for (const entry of this.#entries.values()) entry.kind = -1
    const kindOf = (i: number): number => {
      const entry = this.#entries.get(i)!
      return entry.kind === -1 ? (entry.kind = this.#machine.kind(entry.x)) : entry.kind
    }
    this.#search = this.#search.since(moment, this.#machine, kindOf)
    this.#events = this.#events.slice(at)
    for (const [i, entry] of this.#entries) {
      entry.at -= at
      if (entry.at < 0 && entry.kind === -1) this.#drop(i, entry)
      else kindOf(i)
    }
    const end = this.#replay(this.#search.save(), 0)
    if (end !== true) this.giveUp(end === false ? "memory" : end)
  }

  #budget(): Budget {
    return { deadline: performance.now() + this.#limits.timeoutMs, bytes: this.#limits.memoryBytes }
  }

  giveUp(reason: "time" | "memory") {
    this.#valueBytes = 0
    this.#stop({ verdict: "unknown", reason })
  }

  #stop(end: End) {
    this.#end = end
    this.#entries.clear()
    this.#open.clear()
    this.#events = []
    this.#machine = new Machine(this.#model)
    this.#search = new Breadth(this.#machine)
  }
}

/** In the place of the call of an operation that failed. */
const NOTHING = 0x7fffffff
