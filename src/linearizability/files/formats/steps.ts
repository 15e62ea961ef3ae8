// Recognizes transactions among events: their values are lists of steps such as `[:r 5 nil]`.
import type { Json } from "../../history/Texts.ts"
import type { Event } from "./events.ts"

export type StepName = "r" | "w" | "append"

const stepNames = new Map<Json | undefined, StepName>()
for (const [name, step] of [["r", "r"], ["read", "r"], ["w", "w"], ["write", "w"], ["append", "append"]] as const) {
  stepNames.set(name, step).set(`:${name}`, step)
}

/** The kind of a step, by its first element; `undefined` if the value is no step. */
export const stepName = (step: Json | undefined): StepName | undefined =>
  Array.isArray(step) ? stepNames.get(step[0] as Json | undefined) : undefined

/** Is the value one step alone, such as `[:w 9 2]`? */
export const isStep = (value: Json | undefined): boolean =>
  Array.isArray(value) && value.length === 3 && stepName(value) !== undefined

/** `:f :txn`; or a list of steps, also behind a key; or one step, which in a compare-and-set is `[key from to]`. */
export const isTransaction = ({ f, value }: Event): boolean => {
  if (f === ":txn" || f === "txn") return true
  if (!Array.isArray(value)) return false
  const [first, second] = [value[0] as Json, value[1] as Json]
  if (isStep(first) || (value.length === 2 && Array.isArray(second) && isStep(second[0] as Json))) return true
  return f !== ":cas" && f !== "cas" && isStep(value)
}
