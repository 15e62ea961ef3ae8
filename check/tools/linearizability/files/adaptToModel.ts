// Adapts the values and outputs of a history's events to its model.
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Read } from "./formats/Format.ts"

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
    if (shape?.value.accepts(value) !== true) values[i] = usual.values[i]!
    if (shape?.output.accepts(output) === true || output === false || outputs[i] === usual.outputs[i]) continue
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
