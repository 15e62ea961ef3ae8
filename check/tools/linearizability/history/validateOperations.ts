// Checks that a history's operations belong to a model. The check runs over the columns, once for each value.
import { isAnswered, show } from "./History.ts"
import type { History } from "./History.ts"
import { misfit } from "./Model.ts"
import type { Model, ShapeOf } from "./Model.ts"
import type { Texts } from "./Texts.ts"

const fitting = new WeakMap<History, Model>()

/** The first row that is no operation of the model. */
export const firstMisfit = (history: History, model: Model): number | undefined => {
  if (model.operations === undefined || fitting.get(history) === model) return undefined
  const found = search(history, model.operations)
  if (found === undefined) fitting.set(history, model)
  return found
}

/** Throws a TypeError with a one-sentence message if an operation does not belong to the model. */
export const validateOperations = (history: History, model: Model) => {
  const row = firstMisfit(history, model)
  if (row !== undefined)
    throw new TypeError(`${show(history.operation(row))}: ${misfit(model, history.operation(row))}`)
}

const search = (history: History, operations: NonNullable<Model["operations"]>): number | undefined => {
  const { length, opNames, ops, outputs, texts, values } = history
  const shapes = opNames.map((name) => {
    const shape = Object.hasOwn(operations, name) ? operations[name] : undefined
    return shape && { value: accepting(shape.value, texts), output: accepting(shape.output, texts) }
  })
  for (let i = 0; i < length; i++) {
    const shape = shapes[ops[i]!]
    if (shape === undefined || !shape.value(values[i]!)) return i
    if (isAnswered(history, i) && !shape.output(outputs[i]!)) return i
  }
  return undefined
}

/** Says whether a shape accepts the value of a number in `texts`; each value is looked at once. */
const accepting = ({ accepts, begins }: ShapeOf, texts: Texts): (id: number) => boolean => {
  if (begins !== undefined) {
    const table = tableOf(begins)
    return (id) => table[texts.first(id)] === 1
  }
  const known = new Map<number, boolean>()
  return (id) => {
    let answer = known.get(id)
    if (answer === undefined) known.set(id, answer = accepts(texts.json(id)))
    return answer
  }
}

/** For each byte whether it is one of the characters. */
const tableOf = (characters: string): Uint8Array => {
  let table = tables.get(characters)
  if (table === undefined) {
    tables.set(characters, table = new Uint8Array(256))
    for (const byte of Buffer.from(characters)) table[byte] = 1
  }
  return table
}
const tables = new Map<string, Uint8Array>()
