// The searches share states, so a handwritten `step` that changes one corrupts what was found before. A shallow copy is
// enough for that: `{ ...state }.items.push(job)`. So each state is compared with its contents before the step.
import type { Operation } from "../history/History.ts"
import { isObject } from "../history/keyOrder.ts"
import type { Model } from "../history/Model.ts"
import { programOf } from "../history/programs.ts"
import { Contents } from "./Contents.ts"

type Step = Model["step"]

/** The steps that need no further guard. */
export const guardedSteps = new WeakSet<Step>()

/** Whether a step has changed a state. That may be a part of `init`, which all keys and all later checks share. */
const statuses = new WeakMap<Step, { isRefused: boolean }>()

/** The model's `step`, which throws a TypeError once it has changed a state. */
export const guardedStep = (model: Model): Step => {
  const { step } = model
  if (guardedSteps.has(step)) return step
  const contents = new Contents(model.hash !== undefined)
  /** The model's hash of the state stands for the parts that the list lacks. */
  let hash: unknown
  const status = statuses.get(step) ?? { isRefused: false }
  statuses.set(step, status)
  const refuse = (): never => {
    status.isRefused = true
    throw new TypeError(`the step of model ${model.name} changes a state in place: it must answer a new one`)
  }
  const guarded = (state: unknown, x: Operation): unknown => {
    if (!isObject(state)) return step(state, x)
    if (status.isRefused) refuse()
    // A search tries several calls in one state.
    if (contents.state !== state) {
      contents.list(state)
      hash = contents.isComplete ? undefined : model.hash?.(state)
    }
    try {
      return step(state, x)
    } finally {
      if (contents.isChanged() || hash !== undefined && !Object.is(hash, model.hash!(state))) refuse()
    }
  }
  guardedSteps.add(guarded)
  return guarded
}

/** A step for a search. A built-in model is pure. A program guards its state itself, and compares states as its `this` does. */
export const safeStep = (model: Model): Step =>
  programOf(model) !== undefined || model.procedure !== undefined ? model.step.bind(model) : guardedStep(model)
