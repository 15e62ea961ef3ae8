// Histories that any object would pass, each with its reason. doubts.ts says where each reason applies.
import { FAILED, isAnswered } from "../history/History.ts"
import type { History, Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { NO_UPDATE } from "../history/outcomes.ts"
import { withoutBorrowed } from "../models/derivedModels.ts"
import { allowsEverything } from "../models/validateModel.ts"
import type { Replies } from "./Replies.ts"

// As an import it takes longer to load.
const { isDeepStrictEqual } = process.getBuiltinModule("node:util")

const ONLY_NIL = "every answered read returned nil, so there is nothing to check"

/** A failure is an answer too. */
const none = (what: string, { returns }: History): string =>
  `no ${what} ${returns.includes(FAILED) ? "succeeded" : "was answered"}, so there is nothing to check`

/** The reason, if no operation has a result. `nilReads` reads have none because nil may mean anything. */
export const noResults = (
  history: History,
  nilReads: number,
  passedOver: ReadonlyArray<string>
): string | undefined => {
  if (history.returns.some((_, row) => isAnswered(history, row))) return undefined
  const others = passedOver.length === 0 ? "" : `; passed over: ${passedOver.join(", ")}`
  if (history.length === 0) return `there is no operation to check${others}`
  return `${nilReads > 0 ? ONLY_NIL : none("operation", history)}${others}`
}

/** A short generated program can lose all its replies by chance, so fewer calls without a reply are no reason for doubt. */
const SILENT_CALLS = 10

/** The reason, if many calls belong to operations that never got a reply, and no other reply has a value. */
export const silence = (replies: Replies): string | undefined => {
  if (replies.hasValue) return undefined
  const { unanswered } = replies
  if (unanswered.values().reduce((sum, calls) => sum + calls, 0) < SILENT_CALLS) return undefined
  return `no ${
    [...unanswered.keys()].join(" or ")
  } was answered, and no reply has a value, so there is nothing to check`
}

/** For a built-in model. */
export const noRead = (history: History, nilReads: number): string | undefined =>
  hasObservation(history) ? undefined : nilReads > 0 ? ONLY_NIL : none("read", history)

/** A custom model does not say which operations are reads. If no reply has a value, one without any reply may be. */
export const noValue = (history: History, replies: Replies): string | undefined => {
  const [op] = replies.hasValue ? [] : replies.unanswered.keys()
  return op === undefined ? undefined : none(op, history)
}

export const allowsAll = (history: History, model: Model): string | undefined =>
  allowsEverything(history, model)
    ? `model ${model.name} allows whatever is answered: does its step look at the output?`
    : undefined

export const noUpdate = (history: History, model: Model, isOwnModel: boolean): string | undefined =>
  isUntouched(history, withoutBorrowed(model), isOwnModel) ? NO_UPDATE : undefined

export const isAllAnswered = (history: History): boolean => history.returns.every((_, row) => isAnswered(history, row))

/**
 * Does any answer depend on the object's state? Updates that answer nothing fit every order. In a history without
 * reads, a failed compare-and-set counts as an answer.
 */
const hasObservation = ({ opNames, ops, outputs, returns }: History): boolean => {
  const isRead = opNames.map((op) => op === "read" || op === "get" || op === "deq")
  const cas = isRead.includes(true) ? -1 : opNames.indexOf("cas")
  return returns.some((returned, i) =>
    returned === FAILED ? ops[i] === cas : isAnswered({ returns }, i) && (outputs[i] !== 0 || isRead[ops[i]!]!)
  )
}

/**
 * Does the initial state explain every answer, with no update among the answered operations? A custom model may have no
 * updates at all, so its history must also have an update that failed or stayed unknown.
 */
const isUntouched = (history: History, model: Model, isOwnModel: boolean): boolean => {
  const isUpdate = (x: Operation, next: unknown): boolean => {
    if (model.reads !== undefined) return !model.reads(x)
    if (!isOwnModel && x.op === "read") return false
    return !(model.equal?.(model.init, next) ?? isDeepStrictEqual(model.init, next))
  }
  // A call may need an earlier one, as a deposit needs its account.
  const stepFromInit = (x: Operation): unknown => {
    try {
      return model.step(model.init, x)
    } catch {
      return undefined
    }
  }
  let hasUpdates = !isOwnModel
  for (let row = 0; row < history.length; row++) {
    const hasAnswer = isAnswered(history, row)
    if (!hasAnswer && hasUpdates) continue
    const x = history.operation(row)
    const next = stepFromInit(x)
    if (hasAnswer && (next === undefined || isUpdate(x, next))) return false
    hasUpdates ||= !hasAnswer && next !== undefined && isUpdate(x, next)
  }
  return hasUpdates
}
