// Decides unordered queues. Elements affect each other only through a dequeue that finds the queue empty, and only such a
// dequeue can need one without a reply. A search is left only for a queue that is found empty and has repeated values.
import type { History } from "../history/History.ts"
import { illegal, OPEN } from "../history/Procedure.ts"
import type { Found, Part } from "../history/Procedure.ts"
import { byTime } from "./byTime.ts"
import { complete } from "./cells.ts"

/** An enqueue, or a dequeue with its result. */
type Kind = "enqueue" | "element" | "empty" | "unanswered"

interface Queue extends Part {
  readonly kinds: ReadonlyArray<Kind>
  /** The element that each operation enqueued or returned. */
  readonly elements: Int32Array
}

export const unordered = (history: History) => (part: Part): Found | undefined => {
  const queue = queueOf(history, part)
  const found = keptFull(queue)
  return complete(part, found.verdict === "ok" && queue.kinds.includes("empty") ? keptEmpty(queue) : found)
}

const queueOf = ({ opNames, ops, outputs, values }: History, part: Part): Queue => {
  const enq = opNames.indexOf("enq")
  const kinds = Array.from(part.rows, (row, i): Kind => {
    if (ops[row] === enq) return "enqueue"
    return part.answered[i] === 0 ? "unanswered" : outputs[row] === 0 ? "empty" : "element"
  })
  return { ...part, kinds, elements: part.rows.map((row) => (ops[row] === enq ? values : outputs)[row]!) }
}

/** The operations of one kind, in the order of their calls. */
const ofKind = ({ kinds }: Queue, kind: Kind): Array<number> => {
  const found: Array<number> = []
  for (let i = 0; i < kinds.length; i++) if (kinds[i] === kind) found.push(i)
  return found
}

/**
 * Ignores the dequeues that returned no element. Each enqueue takes effect at its call, and each dequeue at its return. If
 * a dequeue does not find its element even then, the history is illegal.
 */
const keptFull = (queue: Queue): Found => {
  const { calls, elements, kinds, returns } = queue
  const moments = calls.map((call, i) => kinds[i] === "enqueue" ? call : returns[i]!)
  const order = byTime([...ofKind(queue, "enqueue"), ...ofKind(queue, "element")], moments)
  const copies = new Map<number, number>()
  for (const i of order) {
    const count = (copies.get(elements[i]!) ?? 0) + (kinds[i] === "enqueue" ? 1 : -1)
    if (count < 0)
      return illegal(
        [...order].filter((k) => kinds[k] === "element" && elements[k] === elements[i] && returns[k]! <= returns[i]!)
      )
    copies.set(elements[i]!, count)
  }
  return { verdict: "ok", order }
}

/**
 * Decides a queue that `keptFull` has passed, unless a value is enqueued twice. Each element stays only as long as it must:
 * from the return of its enqueue to the call of its dequeue. If no dequeue returned it, it stays until a dequeue without a
 * reply is available. No other order has the queue empty at more moments, and each empty dequeue needs one such moment.
 */
const keptEmpty = (queue: Queue): Found | undefined => {
  const { calls, elements, kinds, returns } = queue
  const [enqueues, dequeues] = [ofKind(queue, "enqueue"), ofKind(queue, "element")]
  const enqueueOf = new Map<number, number>()
  for (const i of enqueues) enqueueOf.set(elements[i]!, i)
  if (enqueueOf.size < enqueues.length) return undefined

  const moments = calls.map((call, i) => kinds[i] === "enqueue" ? returns[i]! : call)
  const isReturned = new Uint8Array(kinds.length)
  for (const i of dequeues) {
    const enqueue = enqueueOf.get(elements[i]!)!
    moments[i] = Math.max(calls[i]!, calls[enqueue]!)
    moments[enqueue] = Math.min(returns[enqueue]!, moments[i])
    isReturned[enqueue] = 1
  }
  const all = [...enqueues, ...dequeues, ...ofKind(queue, "unanswered"), ...ofKind(queue, "empty")]

  const order: Array<number> = []
  const empties: Array<number> = []
  const unanswered: Array<number> = []
  // The numbers of elements in the queue that a later dequeue returns, and that none returns.
  let [awaited, unclaimed] = [0, 0]
  for (const i of byTime(all.filter((k) => moments[k] !== OPEN), moments)) {
    if (kinds[i] === "empty") empties.push(i)
    else if (kinds[i] === "unanswered") unanswered.push(i)
    else {
      order.push(i)
      if (kinds[i] === "element") awaited--
      else if (isReturned[i] === 1) awaited++
      else unclaimed++
    }
    if (empties.length === 0 || awaited > 0 || unclaimed > unanswered.length) continue
    if (empties.some((empty) => returns[empty]! < moments[i]!)) break
    for (; unclaimed > 0; unclaimed--) order.push(unanswered.pop()!)
    for (const empty of empties.splice(0)) order.push(empty)
  }
  return empties.length === 0 ? { verdict: "ok", order: Int32Array.from(order) } : { verdict: "illegal" }
}
