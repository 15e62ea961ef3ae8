/**
 * Runs one function of the user, an action or a predicate, on numbered states. The function is not called again where
 * the variables that it read are the same. That is sound only for a pure function, so some calls are audited: they are
 * repeated, and run on a writable copy of the state.
 */
import { ProtocolError } from "../values/index.ts"
import { changedInPlace, refuseWrites, reportingSloppy, withCheckedLookups, withoutChance } from "./guards.ts"
import { placeOf, Thrown } from "./Machine.ts"
import { Memo } from "./Memo.ts"
import type { States } from "./States.ts"

/** The first calls are all audited; later one call in `callsPerAudit`, and one remembered result in `hitsPerAudit`. */
const [firstAudits, callsPerAudit, hitsPerAudit] = [100, 512, 16_384]
/** After this many calls, a memo that seldom knows the result is dropped. */
const trialCalls = 20_000

/** Names that the language and common libraries probe on any object. */
const probed = (name: string): boolean => name in Object.prototype || /^(toJSON|then|length|[$@_].*)$/.test(name)

export interface Subject<S> {
  /** The function's name in messages. */
  readonly name: string
  /** Calls the user's function. Equal results are equal integers ≥ 0. */
  readonly evaluate: (object: S, state: number) => number
  /** Calls the user's function, and keeps nothing. */
  readonly call: (object: S) => unknown
  /** The label of the step that is being evaluated. */
  readonly label?: () => number
}

export class Pure<S extends object> {
  /** Set during a call to have it audited. */
  suspect = false
  private readonly states: States<S>
  private readonly subject: Subject<S>
  private readonly watcher: ProxyHandler<S>
  private readonly auditor: ProxyHandler<S>
  /** The variables that the current call has read, in order. */
  private reads: Array<number> = []
  private memo: Memo | undefined
  private calls = 0
  private hits = 0
  /** The function is outside strict mode: every call is audited. */
  private sloppy = false
  /** The function passes the state to `structuredClone`, which refuses a proxy. */
  private clones = false

  constructor(states: States<S>, subject: Subject<S>) {
    this.states = states
    this.subject = subject
    this.memo = new Memo(states)
    const get = (target: object, name: string | symbol): unknown => {
      const place = states.places.get(name)
      if (place === undefined) {
        if (typeof name === "string" && !probed(name)) throw states.unknown(name)
      } else if (!this.reads.includes(place)) this.reads.push(place)
      return (target as Record<string | symbol, unknown>)[name]
    }
    const write = (_: S, name: string | symbol): never => {
      throw changedInPlace(String(name))
    }
    const getOwnPropertyDescriptor = (target: S, name: string | symbol): PropertyDescriptor | undefined => {
      if (states.places.has(name)) get(target, name)
      return Reflect.getOwnPropertyDescriptor(target, name)
    }
    this.watcher = { get, getOwnPropertyDescriptor, set: write, deleteProperty: write, defineProperty: write }
    this.auditor = { ...this.watcher, get: reportingSloppy(get, () => this.sloppy = true) }
  }

  /** The function's result in a state. Throws a `Thrown` or a `ProtocolError`. */
  at(state: number): number {
    const known = this.memo === undefined ? -1 : this.memo.get(state)
    if (known < 0) return this.compute(state)
    if (++this.hits % hitsPerAudit === 0 || this.hits < firstAudits) this.repeat(state, known)
    return known
  }

  private compute(state: number): number {
    this.suspect = ++this.calls <= firstAudits || this.calls % callsPerAudit === 0
    const result = this.run(state, this.watcher)
    if (this.memo?.set(state, this.reads, result) === false) throw this.impure()
    if (this.calls > trialCalls && this.hits < this.calls / 2) this.memo = undefined
    if (this.suspect) withCheckedLookups(() => this.repeat(state, result))
    if (this.suspect || this.sloppy) this.refuseWrites(state)
    return result
  }

  private repeat(state: number, result: number): void {
    if (this.run(state, this.auditor) !== result) throw this.impure()
  }

  private run(state: number, handler: ProxyHandler<S>): number {
    this.reads = []
    const object = this.states.object(state)
    try {
      const argument = this.clones ? Object.freeze(object) : new Proxy(object, handler)
      return withoutChance((given) => this.subject.evaluate(given, state), argument)
    } catch (error) {
      if (error instanceof ProtocolError) throw this.refusal(error)
      if (!this.clones && error instanceof Error && error.name === "DataCloneError") {
        this.clones = true
        this.memo = undefined
        return this.run(state, handler)
      }
      const thrown = new Thrown(this.subject.label?.() ?? -1, error)
      this.refuseWrites(state, error)
      throw thrown
    }
  }

  private refuseWrites(state: number, cause?: unknown): void {
    try {
      refuseWrites(this.subject.call, this.states.object(state))
    } catch (error) {
      throw this.refusal(error as ProtocolError, cause)
    }
  }

  private impure(): ProtocolError {
    const reason = "two calls on the same state differ; keep everything that changes in a variable of the state"
    return new ProtocolError(`${this.subject.name} is not pure: ${reason}`)
  }

  /** `inside` is an error that was thrown inside the user's function, and so knows the line. */
  private refusal(error: ProtocolError, inside: unknown = error): ProtocolError {
    const place = placeOf(inside)
    return new ProtocolError(`${place === undefined ? "" : `${place}: `}${this.subject.name}: ${error.message}`)
  }
}
