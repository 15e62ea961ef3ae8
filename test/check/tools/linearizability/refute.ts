// The tests' oracle for an order that the checker has found. It is slow and plain, and uses no decision procedure.
import { refuteByModel } from "../../../../check/tools/linearizability/check/Checker.ts"
import { COMPLETED, History, show } from "../../../../check/tools/linearizability/history/History.ts"
import type { Operation } from "../../../../check/tools/linearizability/history/History.ts"
import type { Model } from "../../../../check/tools/linearizability/history/Model.ts"
import { historyFor } from "../../../../check/tools/linearizability/history/programs.ts"
import { hasCustomStep } from "../../../../check/tools/linearizability/models/validateModel.ts"

/**
 * Replays `order`, which lists rows of `history`, against the model and the clock. The result says why the order is no
 * linearization of the object `key`, or of the only object. It is `undefined` for a linearization.
 */
export const refute = (
  order: Iterable<number>,
  history: History | ReadonlyArray<Operation>,
  model: Model,
  key?: string
): string | undefined => {
  if (history instanceof History) {
    const [rows, columns] = [[...order], historyFor(history, model)]
    const fault = refute(rows, Array.from({ length: columns.length }, (_, row) => columns.operation(row)), model, key)
    return fault !== undefined && hasCustomStep(model) && refute(rows, history.operations(), model, key) === undefined
      ? undefined
      : fault
  }
  const operations = history
  const isMeant = (x: Operation): boolean => key === undefined || (model.partition?.(x) ?? x.key) === key
  const placed = new Set<number>()
  let latestCall = -Infinity
  for (const row of order) {
    const x = operations[row]
    if (x === undefined) return `there is no row ${row}`
    if (placed.has(row)) return `${show(x)} is placed twice`
    if (!isMeant(x)) return `${show(x)} is of another object`
    placed.add(row)
    if (x.return !== null && x.return < latestCall)
      return `${show(x)} comes after an operation called when it had returned`
    latestCall = Math.max(latestCall, x.call)
  }
  const mustBeThere = (x: Operation): boolean => x.applied !== false && (x.return !== null || x.applied === true)
  const missing = operations.find((x, row) => mustBeThere(x) && isMeant(x) && !placed.has(row))
  const atItsPlace = (x: Operation): Operation => (x.return === null ? { ...x, [COMPLETED]: true } : x)
  return missing === undefined
    ? refuteByModel(model, [...placed], (row) => atItsPlace(operations[row]!))
    : `${show(missing)} is missing`
}
