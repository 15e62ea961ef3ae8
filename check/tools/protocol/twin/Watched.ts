/**
 * The object that a function of the user gets for a state. It notes which variables are read, and refuses writes and
 * unknown names. It is a proxy. With the quick audit, a function that reads many times gets an object with getters,
 * which Node can inline.
 */
import { valueOf } from "../values/index.ts"
import { refuse } from "../values/refusal.ts"
import { changedInPlace, reportingSloppy } from "./guards.ts"
import type { States } from "./States.ts"

/** The first calls show how a function uses its state. Getters pay from so many reads of each variable in a call. */
const [trialCalls, readsPerVariable] = [200, 4]

const write = (_: object, name: string | symbol): never => refuse(changedInPlace(String(name)))

export class Watched<S extends object> {
  /** The function is outside strict mode. */
  isSloppy = false
  private readonly states: States<S>
  private readonly reads: Array<number>
  private readonly offset: number
  private readonly watcher: ProxyHandler<S>
  private readonly auditor: ProxyHandler<S>
  private readonly getters: ReadonlyArray<PropertyDescriptor>
  /** The prototype of an object with getters. It sees the names that are no variables. */
  private readonly fallback: object
  /** The state of the current call, and the values of the variables that the getters have read. */
  private state = -1
  private readonly values: Array<unknown>
  private calls = 0
  private gets = 0
  /** The function has looked at a property's descriptor or at the prototype, in which getters would show. */
  private reflects = false
  private hasGetters = false

  /** The places of the variables that a call reads, plus `offset`, are added to `reads` in the order of first use. */
  constructor(states: States<S>, reads: Array<number>, offset: number) {
    this.states = states
    this.reads = reads
    this.offset = offset
    this.watcher = this.handler(this.get)
    this.auditor = this.handler(reportingSloppy(this.get, () => this.isSloppy = true))
    const values = this.values = states.variables.map((): unknown => undefined)
    this.getters = states.variables.map((name, place) => ({
      get: () => {
        const value = values[place]
        return value === undefined ? this.read(place) : value
      },
      set: () => write(this, name),
      enumerable: true
    }))
    this.fallback = new Proxy({}, {
      get: (target, name, receiver) => {
        states.placeOf(name)
        return Reflect.get(target, name, receiver) as unknown
      },
      set: write
    })
  }

  /** The object for one call. It is a new one, because a cache of the user may have states as its keys. */
  object(state: number, isAudit: boolean): S {
    const { getters, states, states: { variables, width }, values } = this
    if (++this.calls === trialCalls) {
      this.hasGetters = states.audit === "quick" && this.gets > trialCalls * readsPerVariable * width
    }
    if (isAudit || !this.hasGetters || this.reflects || this.isSloppy) {
      return new Proxy(states.object(state), isAudit ? this.auditor : this.watcher)
    }
    this.state = state
    const made = Object.create(this.fallback) as S
    for (let place = 0; place < width; place++) {
      values[place] = undefined
      Object.defineProperty(made, variables[place]!, getters[place]!)
    }
    return Object.preventExtensions(made)
  }

  /** Returns to proxies for good. The result says whether getters were in use. */
  dropGetters(): boolean {
    const had = this.hasGetters
    this.hasGetters = false
    return had
  }

  private read(place: number): unknown {
    this.reads.push(this.offset + place)
    return this.values[place] = valueOf(this.states.part(this.state, place))
  }

  private readonly get = (target: object, name: string | symbol): unknown => {
    const { offset, reads } = this
    const place = this.states.placeOf(name)
    this.gets++
    if (place !== undefined && !reads.includes(offset + place)) reads.push(offset + place)
    return (target as Record<string | symbol, unknown>)[name]
  }

  private handler(get: typeof this.get): ProxyHandler<S> {
    return {
      get,
      getOwnPropertyDescriptor: (target, name) => {
        this.reflects = true
        if (this.states.places.has(name)) this.get(target, name)
        return Reflect.getOwnPropertyDescriptor(target, name)
      },
      getPrototypeOf: (target) => {
        this.reflects = true
        return Reflect.getPrototypeOf(target)
      },
      set: write,
      deleteProperty: write,
      // `Object.freeze` defines each property again, without a value. Immer freezes a state that it has not changed.
      defineProperty: (target, name, { configurable, writable, ...change }) =>
        Object.keys(change).length === 0 && !configurable && !writable && name in target
          ? Reflect.defineProperty(target, name, { configurable: false, writable: false })
          : write(target, name)
    }
  }
}
