/**
 * Runs one function of the user, an action or a predicate, on numbered states. The function is not called again where
 * the variables that it read are the same. That is sound only for a pure function, so some calls are audited: they are
 * repeated, and run on a writable copy of the state.
 */
import { ProtocolError } from "../values/index.ts"
import { changedInPlace, isRefusedWrite, refuseWrites, reportingSloppy, withoutChance } from "./guards.ts"
import { withCheckedLookups } from "./lookups.ts"
import { isOutOfMemory, placeOf, Thrown } from "./Machine.ts"
import { Memo } from "./Memo.ts"
import type { States } from "./States.ts"

/** The first calls are all audited; later one call in `callsPerAudit`, and one remembered result in `hitsPerAudit`. */
const [firstAudits, callsPerAudit, hitsPerAudit] = [100, 512, 16_384]
/** After this many calls, a memo that seldom knows the result is dropped. */
const trialCalls = 20_000

/** Names that the language and common libraries probe on any object, such as `$$typeof`. */
const isProbed = (name: string): boolean => name in Object.prototype || /^(toJSON|then|length|[$@_]{2}.*)$/.test(name)

export interface Subject<S> {
  /** The function's name in messages. */
  readonly name: string
  /** Calls the user's function. Equal results are equal integers ≥ 0. Only a step property has `after`. */
  readonly evaluate: (state: number, object: S, after: S | undefined) => number
  /** Calls the user's function, and keeps nothing. */
  readonly call: (...objects: Array<S>) => unknown
  /** The label of the step that is being evaluated. */
  readonly label?: () => number
}

/** The proxy handlers of a state, and of the state after a step. */
type Handlers<S extends object> = readonly [ProxyHandler<S>, ProxyHandler<S>]

export class Pure<S extends object> {
  /** Set during a call to have it audited. */
  suspect = false
  private readonly states: States<S>
  private readonly subject: Subject<S>
  private readonly watchers: Handlers<S>
  private readonly auditors: Handlers<S>
  /** The variables that the current call has read, in order. */
  private reads: Array<number> = []
  private memo: Memo | undefined
  private calls = 0
  private hits = 0
  /** The function is outside strict mode: every call is audited for writes. */
  private sloppy = false
  /** The function looks up new records by identity: every call is audited for missed lookups. */
  private risky = false
  /** The function passes the state to `structuredClone`, which refuses a proxy. */
  private clones = false

  constructor(states: States<S>, subject: Subject<S>) {
    this.states = states
    this.subject = subject
    this.memo = new Memo(states)
    this.watchers = [this.handler(0, false), this.handler(states.width, false)]
    this.auditors = [this.handler(0, true), this.handler(states.width, true)]
  }

  /** Whether results of earlier calls may be returned again. */
  get remembers(): boolean {
    return this.memo !== undefined
  }

  /** The function's result in a state, or of a step to `after`. Throws a `Thrown` or a `ProtocolError`. */
  at(state: number, after = -1): number {
    const known = this.memo === undefined ? -1 : this.memo.get(state, after)
    if (known < 0) return this.compute(state, after)
    if (++this.hits % hitsPerAudit === 0 || this.hits < firstAudits) this.repeat(state, after, known)
    return known
  }

  /** Notes the variables that are read, as their places from `offset` on, and refuses writes and unknown names. */
  private handler(offset: number, audits: boolean): ProxyHandler<S> {
    const { states } = this
    const get = (target: object, name: string | symbol): unknown => {
      const place = states.places.get(name)
      if (place === undefined) {
        if (typeof name === "string" && !isProbed(name)) throw states.unknown(name)
      } else if (!this.reads.includes(offset + place)) this.reads.push(offset + place)
      return (target as Record<string | symbol, unknown>)[name]
    }
    const write = (_: S, name: string | symbol): never => {
      throw changedInPlace(String(name))
    }
    return {
      get: audits ? reportingSloppy(get, () => this.sloppy = true) : get,
      getOwnPropertyDescriptor: (target, name) => {
        if (states.places.has(name)) get(target, name)
        return Reflect.getOwnPropertyDescriptor(target, name)
      },
      set: write,
      deleteProperty: write,
      defineProperty: write
    }
  }

  private compute(state: number, after: number): number {
    this.suspect = ++this.calls <= firstAudits || this.calls % callsPerAudit === 0
    const result = this.run(state, after, this.watchers)
    if (this.memo?.set(state, after, this.reads, result) === false) throw this.impure()
    if (this.calls > trialCalls && this.hits < this.calls / 2) this.memo = undefined
    if (this.suspect || this.risky) {
      withCheckedLookups(() => this.repeat(state, after, result), () => this.risky = true)
    }
    if (this.suspect || this.sloppy || this.clones) this.refuseWrites(state, after)
    return result
  }

  private repeat(state: number, after: number, result: number): void {
    if (this.run(state, after, this.auditors) !== result) throw this.impure()
  }

  private argument(state: number, handler: ProxyHandler<S>): S {
    const object = this.states.object(state)
    return this.clones ? Object.freeze(object) : new Proxy(object, handler)
  }

  private run(state: number, after: number, handlers: Handlers<S>): number {
    this.reads = []
    const first = this.argument(state, handlers[0])
    const second = after < 0 ? undefined : this.argument(after, handlers[1])
    try {
      return withoutChance(() => this.subject.evaluate(state, first, second))
    } catch (error) {
      if (error instanceof ProtocolError) throw this.refusal(error)
      if (isOutOfMemory(error)) throw error
      if (!this.clones && error instanceof Error && error.name === "DataCloneError") {
        this.clones = true
        this.memo = undefined
        return this.run(state, after, handlers)
      }
      const thrown = new Thrown(this.subject.label?.() ?? -1, error)
      this.refuseWrites(state, after, error)
      throw isRefusedWrite(error) ? this.refusal(changedInPlace("a value"), error) : thrown
    }
  }

  private refuseWrites(state: number, after: number, cause?: unknown): void {
    try {
      refuseWrites(this.subject.call, (after < 0 ? [state] : [state, after]).map((n) => this.states.object(n)))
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
