// A custom `step` that compares the output of a call that timed out blames a correct service.
import { APPLIED } from "../history/History.ts"
import { refusedWhenUnknown } from "../models/validateModel.ts"
import type { Case } from "./doubts.ts"

/** The reason, if each violation may be caused by a model that refuses an update of unknown outcome. */
export const modelAtFault = ({ bad = ["*"], history, model }: Case): string | undefined => {
  const refused = refusedWhenUnknown(history, model)
  if (refused.length === 0) return undefined
  const affected = new Set(["*"])
  for (let row = 0; row < history.length; row++) {
    if (history.returns[row]! < APPLIED) continue
    const x = history.operation(row)
    if (refused.includes(x.op)) affected.add(String(model.partition?.(x) ?? x.key))
  }
  if (affected.size === 1 || !bad.every((key) => affected.has(String(key)))) return undefined
  return `model ${model.name} refuses ${refused.join(", ")} of unknown outcome, and so may blame a correct service: `
    + "its step must allow any output where return is null"
}
