/** Records which methods of the student's class run in a step, and which of them changes or sends what. */
import { numbersOf } from "./members.ts"
import type { Call, Field, Instance, Message, Trace } from "./Turn.ts"

type Method = (this: Instance, ...args: ReadonlyArray<unknown>) => unknown

interface Host {
  send(to: number, message: Message): void
  apply(index: number, value: number | null): void
  acknowledge(value: number): void
  random(): number
}

export type RaftClass = new(id: number, peers: unknown, saved: unknown, host: Host, ...rest: Array<unknown>) => Instance

/** These helpers of the starter only read, and run too often to be recorded. */
const readers = new Set(["constructor", "lastIndex", "termAt", "position", "entriesAfter"])

/** A body that is still the starter's placeholder. */
const placeholder = /\{\s*\/\/ TODO\s*(?:return .*\s*)?\}$/

export class Tracer {
  /** The newest instance of each server. */
  readonly instances = new Map<number, Instance>()
  /** The class that the adapter must use in place of the student's. */
  readonly Raft: RaftClass
  /** The student's class, whose methods record nothing outside a step. */
  readonly Untraced: RaftClass
  /** The methods that the student has yet to write. */
  readonly #unwritten = new Set<string>()
  #trace: Trace | undefined
  #at = 0
  #call: Call | undefined
  #instance: Instance | undefined
  #numbers: ReadonlyArray<string> = []
  #seen: Partial<Record<Field | "length", unknown>> = {}

  readonly #random = Math.random
  readonly #unseeded = (): number => {
    if (this.#trace !== undefined) this.#trace.unseeded = this.#call
    return this.#random()
  }

  constructor(Raft: RaftClass) {
    for (let it = Raft.prototype; it !== null && it !== Object.prototype; it = Object.getPrototypeOf(it)) this.#wrap(it)
    this.Untraced = Raft
    this.Raft = new Proxy(Raft, {
      construct: (_, [id, peers, saved, host, ...rest]) => {
        const build = (): Instance => new Raft(id, peers, saved, this.#watching(host), ...rest)
        const instance = this.#record("constructor", build, undefined, [saved]) as Instance
        this.#wrap(instance)
        this.#numbers = numbersOf(instance)
        this.instances.set(id, instance)
        return instance
      }
    })
  }

  /** Records a step. The instance is absent at a start, which has no fields to watch. */
  during<A>(at: number, instance: Instance | undefined, step: () => A): readonly [A, Trace] {
    const trace: Trace = { calls: [], changers: {}, sent: [], applied: [], acked: [] }
    const { random } = Math
    this.#at = at
    this.#instance = instance
    this.#trace = trace
    Math.random = this.#unseeded
    try {
      return [step(), trace]
    } finally {
      Math.random = random
      this.#trace = undefined
    }
  }

  /** Ascribes the changes since the last look to the running call. */
  #noteChanges(trace: Trace): void {
    const it = this.#instance
    if (it === undefined) return
    const { changers } = trace
    const call = this.#call
    const seen = this.#seen
    // A getter may call methods, which are no part of the step.
    this.#trace = undefined
    const { commit, log, role, snapshot, sum, term, vote } = it
    let timer = 0
    for (const key of this.#numbers) timer += (it[key] as number) % 1e9 || 0
    this.#trace = trace
    if (call !== undefined) {
      if (role !== seen.role) changers.role = call
      if (term !== seen.term) changers.term = call
      if (vote !== seen.vote) changers.vote = call
      if (commit !== seen.commit) changers.commit = call
      if (sum !== seen.sum) changers.sum = call
      if (snapshot !== seen.snapshot) changers.snapshot = call
      if (log !== seen.log || log?.length !== seen.length) changers.log = call
      if (timer !== seen.timer) changers.timer = call
    }
    this.#seen = { role, term, vote, commit, sum, snapshot, log, length: log?.length, timer }
  }

  #record(name: string, method: Method, self: Instance | undefined, args: ReadonlyArray<unknown>): unknown {
    const trace = this.#trace
    if (trace === undefined) return method.apply(self!, args as Array<unknown>)
    this.#noteChanges(trace)
    const call: Call = { name, args, parent: this.#call, at: this.#at, isUnwritten: this.#unwritten.has(name) }
    trace.calls.push(this.#call = call)
    try {
      return call.result = method.apply(self!, args as Array<unknown>)
    } catch (error) {
      trace.thrower ??= call
      throw error
    } finally {
      this.#call = call
      try {
        this.#noteChanges(trace)
      } finally {
        this.#call = call.parent
      }
    }
  }

  /** Wraps the methods of a prototype, or the arrow functions of an instance. */
  #wrap(owner: object): void {
    const record = (name: string, method: Method, self: Instance, args: ReadonlyArray<unknown>): unknown =>
      this.#record(name, method, self, args)
    for (const name of Object.getOwnPropertyNames(owner)) {
      const { value: method, writable } = Object.getOwnPropertyDescriptor(owner, name)!
      if (typeof method !== "function" || !writable || readers.has(name)) continue
      if (placeholder.test(String(method))) this.#unwritten.add(name)
      Reflect.set(owner, name, function(this: Instance, ...args: ReadonlyArray<unknown>): unknown {
        return record(name, method, this, args)
      })
    }
  }

  #watching(host: Host): Host {
    return {
      ...host,
      send: (to, message) => {
        host.send(to, message)
        const copy: Message & { entries?: unknown } = { ...message }
        if (Array.isArray(copy.entries)) copy.entries = copy.entries.slice()
        if (this.#call) this.#trace?.sent.push({ to, message: copy, call: this.#call })
      },
      apply: (index, value) => {
        host.apply(index, value)
        if (this.#call) this.#trace?.applied.push({ index, value, call: this.#call })
      },
      acknowledge: (value) => {
        host.acknowledge(value)
        if (this.#call) this.#trace?.acked.push({ value, call: this.#call })
      },
      random: () => {
        if (this.#call && this.#trace) this.#trace.drawer = this.#call
        return host.random()
      }
    }
  }
}
