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

/** Under other names than these, `[:write 1 2]` may be an element of a queue, or a command of an own model. */
const takeLongNames = new Set<Json | undefined>([undefined, null, "read", ":read", "write", ":write"])

/** The steps of the kafka workload, whose transactions are plain operations of that model. */
const logSteps = new Set<Json>(["send", ":send", "poll", ":poll"])

const hasLogSteps = (value: Json | undefined): boolean =>
  Array.isArray(value) && Array.isArray(value[0]) && logSteps.has(value[0][0] as Json)

/** `:f :txn`; or a list of steps, also behind a key; or one step, which in a compare-and-set is `[key from to]`. */
export const isTransaction = ({ f, value }: Event): boolean => {
  if (f === ":txn" || f === "txn") return !hasLogSteps(value)
  if (!Array.isArray(value)) return false
  const behindKey = value.length === 2 && Array.isArray(value[1]) ? value[1][0] as Json : undefined
  const isCas = f === ":cas" || f === "cas"
  const step = asStep(value[0] as Json) ?? asStep(behindKey) ?? (isCas ? undefined : asStep(value))
  return step !== undefined && (takeLongNames.has(f) || !/read|write/.test(step[0] as string))
}

const asStep = (value: Json | undefined): ReadonlyArray<Json> | undefined =>
  isStep(value) ? value as ReadonlyArray<Json> : undefined
