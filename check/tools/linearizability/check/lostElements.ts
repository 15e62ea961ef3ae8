// Counts the elements which a queue acknowledged and never returned. Each dequeue without a reply may have
// taken one of them.
import { amount } from "../../pages/text.ts"
import { isQueue } from "../explain/contents.ts"
import { FAILED, isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"

interface Shortfall {
  readonly key: string
  readonly unreturned: number
  readonly unanswered: number
}

/** For a violation. A single lost element needs no count, because the reason names it. */
export const lossNote = (history: History, model: Model): string | undefined => {
  const found = shortfalls(history, model, (dequeues) => dequeues.filter((row) => isEmpty(history, row)))
    .filter(({ unreturned }) => unreturned > 1)
  if (found.length === 0) return undefined
  return `${factsOf(history, found)}. A later dequeue found the queue empty, so ${lossOf(found[0]!)}`
}

/**
 * The reason to doubt a pass. Many of Jepsen's clients log an empty dequeue as a failure, which the check drops. A client
 * that has logged an empty dequeue as a success is not one of those.
 */
export const hiddenLoss = (history: History, model: Model): string | undefined => {
  if (!history.returns.includes(FAILED)) return undefined
  const found = shortfalls(
    history,
    model,
    (dequeues) =>
      dequeues.some((row) => isEmpty(history, row)) ? [] : dequeues.filter((row) => history.returns[row] === FAILED)
  )
  if (found.length === 0) return undefined
  return `${
    factsOf(history, found)
  }. A later dequeue failed, and failures are not checked: if it found the queue empty, `
    + `${lossOf(found[0]!)}. Record an empty dequeue as a success that returns nil (null in JSON)`
}

const isEmpty = (history: History, row: number): boolean => isAnswered(history, row) && history.outputs[row] === 0

const were = (count: number, thing: string): string => `${amount(count, thing)} ${count === 1 ? "was" : "were"}`

const factsOf = ({ keyNames }: History, found: ReadonlyArray<Shortfall>): string => {
  const { key, unanswered, unreturned } = found[0]!
  const more = found.length === 1 ? "" : ` (and ${found.length - 1} more)`
  const where = keyNames.length === 1 ? "" : `key ${JSON.stringify(key)}${more}: `
  const replies = unanswered === 0 ? "" : `, and only ${amount(unanswered, "dequeue")} had no reply`
  return `${where}${were(unreturned, "acknowledged element")} never returned${replies}`
}

const lossOf = ({ unanswered, unreturned }: Shortfall): string =>
  `at least ${were(unreturned - unanswered, "element")} lost`

/**
 * For each key, counts the elements that were acknowledged before the last of the dequeues that `endsAmong` selects.
 */
const shortfalls = (
  history: History,
  model: Model,
  endsAmong: (dequeues: ReadonlyArray<number>) => ReadonlyArray<number>
): ReadonlyArray<Shortfall> => {
  if (!isQueue(model) || model.partition !== undefined) return []
  const { calls, clients, keyNames, keys, opNames, ops, outputs, returns, values } = history
  const deq = opNames.indexOf("deq")
  return [...Map.groupBy(keys.keys(), (row) => keys[row]!)].flatMap(([key, rows]) => {
    const dequeues = rows.filter((row) => ops[row] === deq)
    const ends = endsAmong(dequeues)
    if (ends.length === 0) return []
    const end = ends.reduce((a, b) => calls[a]! > calls[b]! ? a : b)
    // A failure has no time of return, but it was over at its client's next call.
    const isLater = (row: number): boolean =>
      isAnswered(history, end)
        ? calls[row]! > returns[end]!
        : clients[row] === clients[end] && calls[row]! > calls[end]!
    const over = rows.filter(isLater).reduce((first, row) => Math.min(first, calls[row]!), Infinity)
    const copies = new Map<number, number>()
    for (const row of rows) {
      const isDue = ops[row] !== deq && isAnswered(history, row) && returns[row]! < calls[end]!
      if (isDue) copies.set(values[row]!, (copies.get(values[row]!) ?? 0) + 1)
    }
    for (const row of dequeues.filter((row) => isAnswered(history, row))) {
      const count = copies.get(outputs[row]!) ?? 0
      if (count === 0) continue
      // The queue still had this element afterwards, so it may have the others too.
      if (calls[row]! >= over) return []
      copies.set(outputs[row]!, count - 1)
    }
    const unreturned = copies.values().reduce((sum, count) => sum + count, 0)
    const unanswered = dequeues.filter((row) => !isAnswered(history, row) && returns[row] !== FAILED).length
    return unreturned > unanswered ? [{ key: keyNames[key]!, unreturned, unanswered }] : []
  })
}
