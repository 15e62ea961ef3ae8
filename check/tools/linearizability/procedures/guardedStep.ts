// The searches share states, so a handwritten `step` that changes one corrupts what was found before. A shallow copy is
// enough for that: `{ ...state }.items.push(job)`. So each state is compared with its contents before the step.
import type { Operation } from "../history/History.ts"
import { hasToJson, isPlain } from "../history/json.ts"
import { isObject } from "../history/keyOrder.ts"
import type { Model } from "../history/Model.ts"

const { isMap, isSet, isTypedArray } = process.getBuiltinModule("node:util").types

type Step = Model["step"]

/** A model with `hash` may have long or cyclic states. Beyond so many values, the hash has to show a change. */
const MAX_VALUES = 1000

/** The steps that need no further guard. */
export const guardedSteps = new WeakSet<Step>()

/** Whether a step has changed a state. That may be a part of `init`, which all keys and all later checks share. */
const statuses = new WeakMap<Step, { isRefused: boolean }>()

/** The first comparison is faster, and the second knows NaN. */
const isSame = (a: unknown, b: unknown): boolean => a === b || Object.is(a, b)

/** The parts of an object that is no plain record. Undefined for an instance of a class, which may hide its data. */
const itemsOf = (object: object): ReadonlyArray<unknown> | undefined => {
  if (Array.isArray(object)) return object
  if (hasToJson(object)) return [JSON.stringify(object)]
  if (isMap(object)) return [...object.keys(), ...object.values()]
  return isSet(object) || isTypedArray(object) ? [...object] : undefined
}

/** The latest state and all its parts, in lists that are reused. Both loops run at each step, so they call little. */
class Contents {
  readonly #model: Model
  /** The state and the objects in it. For each one: whether it is a plain record, and where its parts end in `#parts`. */
  readonly #objects: Array<object> = []
  readonly #isRecord: Array<boolean> = []
  readonly #ends: Array<number> = []
  #count = 0
  /** The items of the objects, or their keys and values. */
  readonly #parts: Array<unknown> = []
  /** The model's hash of the state, which stands for the parts that the lists lack. */
  #hash: unknown

  constructor(model: Model) {
    this.#model = model
  }

  get state(): unknown {
    return this.#count === 0 ? undefined : this.#objects[0]
  }

  list(state: object): void {
    const objects = this.#objects
    const parts = this.#parts
    const limit = this.#model.hash === undefined ? Infinity : MAX_VALUES
    let isComplete = true
    let found = 1
    let end = 0
    let k = 0
    this.#count = 0
    objects[0] = state
    for (; k < found && end <= limit; k++) {
      const object = objects[k]!
      const isRecord = !Array.isArray(object) && !hasToJson(object) && isPlain(object)
      if (isRecord) {
        for (const key in object) {
          const part: unknown = object[key as never]
          parts[end++] = key
          parts[end++] = part
          if (isObject(part)) objects[found++] = part
        }
      } else {
        const items = itemsOf(object)
        if (items === undefined) isComplete = false
        else {
          for (let i = 0; i < items.length; i++) {
            const part = items[i]
            parts[end++] = part
            if (isObject(part)) objects[found++] = part
          }
        }
      }
      this.#isRecord[k] = isRecord
      this.#ends[k] = end
    }
    this.#hash = isComplete && k === found ? undefined : this.#model.hash?.(state)
    this.#count = k
  }

  /** Whether the state differs from what was listed. */
  isChanged(): boolean {
    const parts = this.#parts
    for (let at = 0, k = 0; k < this.#count; k++) {
      const object = this.#objects[k]!
      if (this.#isRecord[k]!) {
        for (const key in object) if (key !== parts[at++] || !isSame(object[key as never], parts[at++])) return true
      } else {
        const items = itemsOf(object) ?? []
        for (let i = 0; i < items.length; i++) if (!isSame(items[i], parts[at++])) return true
      }
      if (at !== this.#ends[k]) return true
    }
    return this.#hash !== undefined && !isSame(this.#hash, this.#model.hash?.(this.state))
  }
}

/** The model's `step`, which throws a TypeError once it has changed a state. */
export const guardedStep = (model: Model): Step => {
  const { step } = model
  if (guardedSteps.has(step)) return step
  const contents = new Contents(model)
  const status = statuses.get(step) ?? { isRefused: false }
  statuses.set(step, status)
  const refuse = (): never => {
    status.isRefused = true
    throw new TypeError(`the step of model ${model.name} changes a state in place: it must answer a new one`)
  }
  const guarded = (state: unknown, x: Operation): unknown => {
    if (!isObject(state)) return step.call(model, state, x)
    if (status.isRefused) refuse()
    // A search tries several calls in one state.
    if (contents.state !== state) contents.list(state)
    try {
      return step.call(model, state, x)
    } finally {
      if (contents.isChanged()) refuse()
    }
  }
  guardedSteps.add(guarded)
  return guarded
}
