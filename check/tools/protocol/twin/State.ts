/** The states of a protocol: the snapshots of their variables, and the plain objects that the user's functions get. */
import { stepOf } from "../finding/index.ts"
import type { Step } from "../finding/index.ts"
import { isRecord } from "../values/defect.ts"
import { numberOf, ProtocolError } from "../values/index.ts"
import { frozen } from "./copies.ts"
import { areEqual, mix, paired } from "./Hash.ts"
import type { Hash } from "./Hash.ts"
import { nothing, snapshotOf } from "./Snapshot.ts"
import type { Snapshot } from "./Snapshot.ts"

/** The name of an action, and the user's own arguments. */
export type Call = readonly [action: string, ...args: Array<unknown>]

export const labelOf = (call: Call | undefined): number =>
  call === undefined ? -1 : numberOf(call, `a call of ${call[0]}`)

/** A state, with the step that has made it. */
export class State<S> implements Hash {
  a = 0
  b = 0
  c = 0
  /** The step changes no value, and exists only because a lookup compares by identity. It may add a duplicate. */
  isHidden = false
  /** The index of the step's arguments among all combinations of its action's domains, or -1 if unknown. */
  combination = 0
  readonly variables: Variables<S>
  readonly parts: ReadonlyArray<Snapshot>
  readonly call: Call | undefined
  private made: S | undefined

  constructor(variables: Variables<S>, parts: ReadonlyArray<Snapshot>, call?: Call, object?: S) {
    this.variables = variables
    this.parts = parts
    this.call = call
    this.made = object
  }

  /** Most steps lead to a known state, and never need their object. */
  get object(): S {
    return this.made ??= this.variables.objectOf(this.parts)
  }

  /** A hash that tells equal states apart by the order of their Sets and keys. */
  get order(): number {
    const { parts } = this
    let word = 0
    for (let k = 0; k < parts.length; k++) word = Math.imul(word, 0x9e3779b1) + parts[k]!.setOrder ^ parts[k]!.keyOrder
    return mix(word)
  }

  /** The number of the value `[action, ...args]`, or -1 for an initial state. */
  get label(): number {
    return labelOf(this.call)
  }

  /** The step as a finding has it, with frozen copies of the values. */
  get step(): Step<S & object> {
    const state = Object.fromEntries(this.parts.map((part, k) => [this.variables.names[k]!, frozen(part)]))
    return stepOf(this.label, Object.freeze(state) as S & object)
  }

  /** The state with a copy of each variable. */
  copied(copy: (part: Snapshot, place: number) => unknown): State<S> {
    return this.variables.stateOf(this.parts.map((part, place) => snapshotOf(copy(part, place), part)))
  }
}

export class Variables<S> {
  readonly names: ReadonlyArray<string>
  readonly objectOf: (parts: ReadonlyArray<Snapshot>) => S

  constructor(names: ReadonlyArray<string>) {
    this.names = names
    // The objects of one literal share a hidden class, which makes the user's functions fast.
    const key = (name: string): string => name === "__proto__" ? `["__proto__"]` : JSON.stringify(name)
    const fields = names.map((name, k) => `${key(name)}: parts[${k}].value`)
    this.objectOf = new Function("parts", `return { ${fields.join()} }`) as typeof this.objectOf
  }

  initial(object: S & object, title: string): State<S> {
    const { names } = this
    if (!isRecord(object)) throw new ProtocolError(`${title} must be a plain object of variables`)
    const own = Object.keys(object)
    if (own.length !== names.length || !own.every((name) => names.includes(name))) {
      throw new ProtocolError(`${title} has the variables ${own.join(", ")}, but init[0] has ${names.join(", ")}`)
    }
    return this.stateOf(names.map((name) => snapshotOf(object[name], nothing, `${title}.${name}`)), object)
  }

  stateOf(parts: ReadonlyArray<Snapshot>, object?: S): State<S> {
    const state = new State(this, parts, undefined, object)
    for (let place = 0; place < parts.length; place++) addVariable(state, place, parts[place]!)
    return state
  }

  /** The state `{ ...from, ...change }`. */
  after(from: State<S>, change: Readonly<Record<string, unknown>>, call: Call): State<S> {
    const parts = from.parts.slice()
    const to = new State(this, parts, call)
    let { a, b, c } = from
    for (const name in change) {
      if (!Object.prototype.hasOwnProperty.call(change, name)) continue
      const place = this.placeOf(name)
      const old = parts[place]!
      const now = parts[place] = snapshotOf(change[name], old, name)
      if (areEqual(old, now)) continue
      a = a + paired(place, now.a) - paired(place, old.a) | 0
      b = b + paired(place, now.b) - paired(place, old.b) | 0
      c = c + paired(place, now.c) - paired(place, old.c) | 0
    }
    to.a = a
    to.b = b
    to.c = c
    return to
  }

  unknown(name: string): ProtocolError {
    return new ProtocolError(`"${name}" is not a variable; the variables are ${this.names.join(", ")}`)
  }

  private placeOf(name: string): number {
    const { names } = this
    for (let place = 0; place < names.length; place++) if (names[place] === name) return place
    throw this.unknown(name)
  }
}

/** Adds a variable's value to the hash of a state. */
export const addVariable = (sum: Hash, place: number, { a, b, c }: Hash): void => {
  sum.a = sum.a + paired(place, a) | 0
  sum.b = sum.b + paired(place, b) | 0
  sum.c = sum.c + paired(place, c) | 0
}
