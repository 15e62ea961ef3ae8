/**
 * Makes the opposite of a state: an equal state that differs in whatever has differed between equal values of the
 * search. A function that picks the first or the best of a collection, or that tests `s.role === Role.Leader`, has
 * another result there.
 */
import { rebuilt } from "./copies.ts"
import { areEqual } from "./Hash.ts"
import { array, ofCopy, set } from "./Snapshot.ts"
import type { Snapshot } from "./Snapshot.ts"
import type { State } from "./State.ts"

type Parts = ReadonlyArray<Snapshot>

/** The forms of so many recent values are remembered. */
const recentValues = 2 ** 14

const valueOf = ({ value }: Snapshot): unknown => value

const areSame = (these: Parts, those: Parts): boolean => these.every((part, k) => part === those[k])

const withParts = (original: Snapshot, keys: Parts, parts: Parts): Snapshot =>
  ofCopy(rebuilt({ keys, kind: original.kind, parts }, valueOf), original, keys, parts)

/** The bits of what can vary in a variable: the order or the duplicates in its Sets, and the order of its keys. */
const [inSets, inKeys] = [1, 2]

const isReversed = ({ kind, parts }: Snapshot, orders: number): boolean =>
  kind !== array && parts.length > 1 && (orders & (kind === set ? inSets : inKeys)) !== 0

const keepsOrder = (value: Snapshot, orders: number): boolean =>
  value.isFixed || !isReversed(value, orders) && value.parts.every((part) => keepsOrder(part, orders))

/** The objects in the values that are not `known`, with their snapshots. */
const objectsIn = (values: Parts, known?: ReadonlyMap<unknown, Snapshot>): Map<unknown, Snapshot> => {
  const found = new Map<unknown, Snapshot>()
  const add = (part: Snapshot): void => {
    if (part.isFixed || known?.has(part.value) || found.has(part.value)) return
    found.set(part.value, part)
    part.parts.forEach(add)
  }
  values.forEach(add)
  return found
}

const partsOf = <S>(states: ReadonlyArray<State<S>>): Parts => states.flatMap(({ parts }) => parts)

export class Opposites<S> {
  /** Per variable: the orders in which equal values have differed. */
  private readonly varies: Array<number>
  /** For each recent value of a variable: a word of its hash, and the hashes of its two orders. */
  private readonly forms = new Int32Array(3 * recentValues)
  /** By a word of their hash: the objects that a function can reach without a state, and those that steps have made. */
  private readonly constants = new Map<number, Snapshot>()
  private readonly made = new Set<number>()
  /** The constants of which a step has made a copy. */
  private readonly copied = new Map<number, Snapshot>()
  private changesOfCopied = 0

  constructor(init: ReadonlyArray<State<S>>) {
    this.varies = init[0]!.parts.map(() => 0)
    for (const part of objectsIn(partsOf(init)).values()) this.constants.set(part.a, part)
  }

  /** Whether any state may have an opposite. */
  get exist(): boolean {
    return this.copied.size > 0 || this.hasVariedOrder
  }

  get hasVariedOrder(): boolean {
    return this.varies.some(Boolean)
  }

  /** For the other threads of a search. Constants cannot be set: each thread finds its own, in the same states. */
  get learned(): readonly [varies: ReadonlyArray<number>, changesOfCopied: number] {
    return [this.varies, this.changesOfCopied]
  }

  set learned([varies]) {
    Object.assign(this.varies, varies)
  }

  /** Gets each new value of a variable. True if it is the first to show that an order varies. A `log` only records it. */
  noteForm({ a, b, isFixed, keyOrder, setOrder }: Snapshot, place: number, log?: Array<number>): boolean {
    if (isFixed) return false
    const slot = 3 * (a + place & recentValues - 1)
    if (log !== undefined) {
      log.push(place, slot, b, setOrder, keyOrder)
      return false
    }
    const found = this.newVariation(place, slot, b, setOrder, keyOrder)
    this.varies[place]! |= found
    this.remember(slot, b, setOrder, keyOrder)
    return found !== 0
  }

  /** Notes the forms in another thread's log. False at the first one for which `noteForm` would be true. */
  replayForms(log: Int32Array, start: number): boolean {
    for (let at = start; at < log.length; at += 5) {
      if (this.newVariation(log[at]!, log[at + 1]!, log[at + 2]!, log[at + 3]!, log[at + 4]!) !== 0) return false
      this.remember(log[at + 1]!, log[at + 2]!, log[at + 3]!, log[at + 4]!)
    }
    return true
  }

  /** Gets the steps of two equal calls. An object that both return, and that is no part of their state, is a constant. */
  noteConstants(from: State<S>, steps: ReadonlyArray<State<S>>, again: ReadonlyArray<State<S>>): void {
    const { constants, copied, made } = this
    const given = objectsIn(from.parts)
    const repeated = objectsIn(partsOf(again), given)
    for (const [object, part] of objectsIn(partsOf(steps), given)) {
      if (repeated.has(object)) constants.set(part.a, part)
      else made.add(part.a)
      const constant = made.has(part.a) ? constants.get(part.a) : undefined
      if (constant === undefined) continue
      if (copied.get(part.a)?.value !== constant.value) this.changesOfCopied++
      copied.set(part.a, constant)
    }
  }

  /** Undefined if nothing in the state varies. The opposite may be unreachable. */
  of(state: State<S>): State<S> | undefined {
    const used: Array<Snapshot> = []
    const parts = state.parts.map((part, place) => this.opposite(part, this.varies[place]!, used))
    return areSame(parts, state.parts) ? undefined : state.variables.stateOf(parts)
  }

  private newVariation(place: number, slot: number, word: number, setOrder: number, keyOrder: number): number {
    const { forms, varies } = this
    if (forms[slot] !== word) return 0
    return ((forms[slot + 1] === setOrder ? 0 : inSets) | (forms[slot + 2] === keyOrder ? 0 : inKeys)) & ~varies[place]!
  }

  private remember(slot: number, word: number, setOrder: number, keyOrder: number): void {
    const { forms } = this
    forms[slot] = word
    forms[slot + 1] = setOrder
    forms[slot + 2] = keyOrder
  }

  /**
   * Collections are reversed, a constant becomes a copy, and a copy becomes the constant. Each constant is `used` only
   * once, because `structuredClone` would keep a new alias.
   */
  private opposite(value: Snapshot, orders: number, used: Array<Snapshot>): Snapshot {
    if (value.isFixed || orders === 0 && this.copied.size === 0) return value
    const { keys, parts } = value
    const constant = this.copied.get(value.a)
    const isConstant = constant?.value === value.value
    if (constant && !isConstant && areEqual(constant, value) && !used.includes(constant) && keepsOrder(value, orders)) {
      used.push(constant)
      return constant
    }
    const own = parts.every((part) => part.isFixed) ? parts : parts.map((part) => this.opposite(part, orders, used))
    if (!isReversed(value, orders)) return !isConstant && areSame(own, parts) ? value : withParts(value, keys, own)
    const turned = own.toReversed()
    return withParts(value, keys === parts ? turned : keys.toReversed(), turned)
  }
}
