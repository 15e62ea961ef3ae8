// Adapts the values and outputs of a history's events to its model.
import type { History } from "../history/History.ts"
import { isLargeInteger } from "../history/largeIntegers.ts"
import type { Model, ShapeOf } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"
import type { Read } from "./formats/Format.ts"

/** An integer that is too large for the model stays, so that the history is refused and not checked without it. */
const isMeant = (shape: ShapeOf | undefined, value: Json): boolean =>
  shape !== undefined && (shape.accepts(value) || (isLargeInteger(value) && shape.accepts(1)))

/**
 * Takes the usual values and outputs where the model can't have what the file has. An answer of false is never taken
 * for yes. Returns notes on the answers that were dropped.
 */
export const adapt = (
  history: History,
  usual: Read["usual"],
  { operations }: Pick<Model, "operations">
): ReadonlyArray<string> => {
  if (usual === undefined || operations === undefined) return []
  const { length, lines, opNames, ops, outputs, texts, values } = history
  const notes = new Map<string, string>()
  for (let i = 0; i < length; i++) {
    if (values[i] === usual.values[i] && outputs[i] === usual.outputs[i]) continue
    const name = opNames[ops[i]!]!
    const shape = Object.hasOwn(operations, name) ? operations[name] : undefined
    const [value, output] = [texts.json(values[i]!), texts.json(outputs[i]!)]
    if (!isMeant(shape?.value, value)) values[i] = usual.values[i]!
    if (isMeant(shape?.output, output) || output === false || outputs[i] === usual.outputs[i]) continue
    if (!notes.has(name)) {
      notes.set(
        name,
        `line ${lines[i]}: ${name} answers ${texts.text(outputs[i]!)}; such answers only count as success`
      )
    }
    outputs[i] = usual.outputs[i]!
  }
  return [...notes.values()]
}
