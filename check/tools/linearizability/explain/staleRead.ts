// Recognizes a stale read. A read is stale if the history up to its return has no order, but has one when the read may
// take effect before its call. The definition holds for every model, and any decision procedure can test it.
import type { Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { inWhole } from "../history/parts.ts"
import { OPEN } from "../history/Procedure.ts"
import type { Budget, Part, Procedure } from "../history/Procedure.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { isExhausted } from "../procedures/work.ts"
import type { Violation } from "./Violation.ts"
import { weakened } from "./weakening.ts"

export interface StaleRead {
  /** The write that the read missed, if it is known. */
  readonly write: number | undefined
  /** True if that write replaces the whole state. */
  readonly overwrites: boolean
  /** The operation that returned before the read began: that write, or a read that saw a newer value. */
  readonly proof: number
}

/** If `blocked` is a stale read: the operations that follow it in an order where it takes effect early enough. */
export const missedByStaleRead = (
  { blocked, isRead, model, operations, part }: Violation,
  procedure: Procedure,
  budget: Budget
): ReadonlyArray<number> | undefined => {
  if (!isPlainRead(model, operations[blocked]!) || isExhausted(budget)) return undefined
  // A pending compare-and-set that fails later is dropped: it cannot have written the old value.
  const { kept, weaker } = weakened(part, part.returns[blocked]!, () => true, (i) => isRead[i]!)
  const read = kept.indexOf(blocked)
  // A counter's value does not say which additions it has. If later reads are wrong too, an addition may be lost instead.
  if (model.name === "counter") {
    const others = weakened(part, OPEN, (i) => i !== blocked, (i) => i === blocked).weaker
    if (procedure(others, budget).verdict !== "ok") return undefined
  }
  const found = procedure(calledFirst(weaker, read), budget)
  const whole = inWhole(found, movedToFront(kept, read))
  return whole.verdict === "ok" ? Array.from(whole.order.subarray(whole.order.indexOf(blocked) + 1)) : undefined
}

/** Chooses the operations that show a read to be stale. `missed` is from `missedByStaleRead`. */
export const staleRead = (
  { blocked, isRead, model, operations, part }: Violation,
  missed: ReadonlyArray<number>,
  core: ReadonlySet<number>
): StaleRead | undefined => {
  const isOver = (i: number): boolean => part.returns[i]! < part.calls[blocked]! && part.answered[i] === 1
  // The read fits nowhere after the last of these. One of the core is preferred, because the timeline shows it.
  const proof = missed.findLast((i) => core.has(i) && isOver(i)) ?? missed.findLast(isOver)
  if (proof === undefined) return undefined
  const write = isRead[proof]! || isPlainRead(model, operations[proof]!) ? writeSeenBy(proof) : proof
  if (write === undefined) return { write, overwrites: false, proof }
  return { write, overwrites: valueWritten(operations[write]!) !== undefined, proof: isOver(write) ? write : proof }

  /** A missed write whose effect `read` saw: a completed addition if there is one, or else the last write. */
  function writeSeenBy(read: number): number | undefined {
    const seen = missed.slice(0, missed.indexOf(read)).filter((i) =>
      !isRead[i]! && shows(operations[read]!, operations[i]!) && !shows(operations[blocked]!, operations[i]!)
    )
    const last = seen.findLast((i) => isOver(i) && valueWritten(operations[i]!) === undefined) ?? seen.at(-1)
    // A compare-and-set without an answer may have changed nothing.
    return last !== undefined && operations[last]!.op === "cas" && operations[last]!.return === null ? undefined : last
  }
}

/** A read whatever it returns, unlike a failed compare-and-set or a dequeue that finds nothing. */
export const isPlainRead = (model: Model, x: Operation): boolean =>
  x.return !== null && (model.reads?.({ ...x, return: null, output: null }) ?? (x.op === "read" || x.op === "get"))

/** Whether the result of `read` has the value that `write` wrote or added. */
const shows = ({ output }: Operation, write: Operation): boolean => {
  const { op, value } = write
  if (op === "append") return typeof output === "string" && typeof value === "string" && output.includes(value)
  if (op === "add") return Array.isArray(output) && output.some((added: Json) => canonical(added) === canonical(value))
  return valueWritten(write) === canonical(output)
}

/** The JSON text of the value with which an operation replaces the state. */
export const valueWritten = ({ op, value }: Operation): string | undefined => {
  if (op === "cas" && Array.isArray(value)) return canonical((value as ReadonlyArray<Json>)[1] ?? null)
  return op === "write" || op === "put" || op === "delete" ? canonical(value) : undefined
}

/** The part in which operation `i` is called before all others, and so becomes operation 0. */
const calledFirst = ({ answered, calls, returns, rows }: Part, i: number): Part => {
  const shifted = (rank: number): number => (rank < calls[i]! ? rank + 1 : rank)
  return {
    rows: movedToFront(rows, i),
    calls: movedToFront(calls.map(shifted), i).fill(calls[0]!, 0, 1),
    returns: movedToFront(returns.map(shifted), i),
    answered: movedToFront(answered, i)
  }
}

const movedToFront = <A extends Int32Array | Uint8Array>(column: A, i: number): A =>
  column.slice().copyWithin(1, 0, i).fill(column[i]!, 0, 1) as A
