/**
 * The object that a function of the user gets for a state. It notes which variables are read, and refuses writes and
 * unknown names. It is a proxy, or for a function that `readsByName`, an object with getters, which Node can inline.
 */
import { refuse } from "../values/refusal.ts"
import { changedInPlace, reportingSloppy } from "./guards.ts"
import type { States } from "./States.ts"

/** The places of the variables that the current call has read, in the order of their first use. */
export class Reads {
  readonly places: Int32Array
  count = 0

  /** A step property reads two states. The places of the second follow those of the first. */
  constructor(width: number) {
    this.places = new Int32Array(2 * width)
  }

  has(place: number): boolean {
    for (let k = 0; k < this.count; k++) if (this.places[k] === place) return true
    return false
  }

  add(place: number): void {
    if (!this.has(place)) this.places[this.count++] = place
  }
}

const write = (_: object, name: string | symbol): never => refuse(changedInPlace(String(name)))

type Read = (state: number, place: number) => unknown
type Getters<S> = new(read: Read, state: number) => S

/** An object with getters has its own state's number, because a closure of the user may read it in a later call. */
const ownState = Symbol("state")
type Audited = { readonly [ownState]: number }

/** A class with a getter for each variable. It is compiled, because Node shares what it learns among closures. */
const compileGetters = <S>(variables: ReadonlyArray<string>): Getters<S> => {
  const members = variables.map((variable, place) => {
    const [name, field, read] = [JSON.stringify(variable), `#at${place}`, `this.#read(this.#state, ${place})`]
    // An object of an earlier call must note each read again.
    return `${field}; get ${name}() { return this === latest ? this.${field} ??= ${read} : ${read} }
      set ${name}(_) { write(this, ${name}) }`
  })
  const source = `var latest; return class {
    #read; #state
    constructor(read, state) { this.#read = read; this.#state = state; latest = this }
    ${members.join("\n")}
  }`
  return new Function("write", source)(write) as Getters<S>
}

/** All functions of a protocol share one class, so that their helpers see one type of object. */
const classes = new WeakMap<object, Getters<object>>()

export class Watched<S extends object> {
  private readonly states: States<S>
  private readonly reads: Reads
  private readonly offset: number
  private readonly watcher: ProxyHandler<S>
  private readonly auditor: ProxyHandler<S>
  private readonly getters: Getters<S> | undefined
  /** The prototype of an audited object with getters. */
  private readonly auditedGetters: object = {}

  /** The places of the variables that a call reads, plus `offset`, are added to `reads`. */
  constructor(states: States<S>, reads: Reads, offset: number, readsByName: boolean, onSloppy: () => void) {
    this.states = states
    this.reads = reads
    this.offset = offset
    this.watcher = this.handler(this.get)
    this.auditor = this.handler(reportingSloppy(this.get, onSloppy))
    // After a single proxy, Node no longer inlines the getters. So the audits have getters too.
    if (!readsByName) return
    if (!classes.has(states)) classes.set(states, compileGetters(states.variables))
    this.getters = classes.get(states) as Getters<S>
    states.variables.forEach((name, place) => {
      const get = reportingSloppy((object) => this.read((object as Audited)[ownState], place), onSloppy)
      const set = (): never => write(this, name)
      Object.defineProperty(this.auditedGetters, name, { get, set })
    })
  }

  /** The object for one call. It is a new one, because a cache of the user may have states as its keys. */
  object(state: number, isAudit: boolean): S {
    if (this.getters === undefined) return new Proxy(this.states.object(state), isAudit ? this.auditor : this.watcher)
    return isAudit
      ? Object.create(this.auditedGetters, { [ownState]: { value: state } }) as S
      : new this.getters(this.read, state)
  }

  /** As `States.objectApart`, for the variables that the latest call has read, or with `isWhole` for all. */
  objectApart(state: number, isAlone: boolean, isWhole: boolean): S {
    const { offset, reads, states } = this
    return this.getters === undefined
      ? Object.freeze(states.objectApart(state, (place) => isWhole || reads.has(offset + place), isAlone))
      : new this.getters(isAlone ? this.readAlone : this.readApart, state)
  }

  private readonly readAlone: Read = (state, place) => this.states.valueApart(state, place, true)
  private readonly readApart: Read = (state, place) => this.states.valueApart(state, place, false)

  private readonly read: Read = (state, place) => {
    this.reads.add(this.offset + place)
    return this.states.value(state, place)
  }

  private readonly get = (target: object, name: string | symbol): unknown => {
    const place = this.states.placeOf(name)
    if (place !== undefined) this.reads.add(this.offset + place)
    return (target as Record<string | symbol, unknown>)[name]
  }

  private handler(get: typeof this.get): ProxyHandler<S> {
    return {
      get,
      getOwnPropertyDescriptor: (target, name) => {
        if (this.states.places.has(name)) this.get(target, name)
        return Reflect.getOwnPropertyDescriptor(target, name)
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
