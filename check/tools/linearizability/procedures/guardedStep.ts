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

/** Ends the parts of each object. */
const END = Symbol("end")

/** The latest state and all its parts, in one list that is reused. */
class Contents {
  readonly #model: Model
  readonly #list: Array<unknown> = []
  #length = 0
  #isChanged = false

  constructor(model: Model) {
    this.#model = model
  }

  get state(): unknown {
    return this.#list[0]
  }

  /** Lists the contents of the state. True if they differ from those that were listed before. */
  update(state: object): boolean {
    const limit = this.#model.hash === undefined ? Infinity : MAX_VALUES
    let isComplete = true
    this.#length = 0
    this.#isChanged = false
    this.#add(state)
    for (let i = 0; i < this.#length; i++) {
      const part = this.#list[i]
      if (isObject(part) && (this.#length > limit || !this.#addParts(part))) isComplete = false
    }
    // The hash stands for the parts that the list lacks.
    if (!isComplete) this.#add(this.#model.hash?.(state))
    return this.#isChanged
  }

  /** False for an instance of a class, which may hide its data. */
  #addParts(object: object): boolean {
    if (Array.isArray(object)) { for (let i = 0; i < object.length; i++) this.#add(object[i]) }
    else if (hasToJson(object)) this.#add(JSON.stringify(object))
    else if (isPlain(object)) { for (const key in object) this.#addEntry(key, object[key as never]) }
    else if (isMap(object)) { for (const [key, part] of object) this.#addEntry(key, part) }
    else if (isSet(object) || isTypedArray(object)) { for (const part of object) this.#add(part) }
    else return false
    this.#add(END)
    return true
  }

  #addEntry(key: unknown, part: unknown): void {
    this.#add(key)
    this.#add(part)
  }

  #add(value: unknown): void {
    const i = this.#length++
    // The first comparison is faster, and the second knows NaN.
    if (i < this.#list.length && (this.#list[i] === value || Object.is(this.#list[i], value))) return
    this.#list[i] = value
    this.#isChanged = true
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
    if (contents.state !== state) contents.update(state)
    try {
      return step.call(model, state, x)
    } finally {
      if (contents.update(state)) refuse()
    }
  }
  guardedSteps.add(guarded)
  return guarded
}
