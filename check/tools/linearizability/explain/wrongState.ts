// Explains a violation without a core: what the blocked operation returned, and the state that it should have seen.
import { short } from "../history/describe.ts"
import type { Operation } from "../history/History.ts"
import type { Prefix } from "../history/Result.ts"
import { isPlainRead } from "./staleRead.ts"
import type { Violation } from "./staleRead.ts"

/** The valid orders just before the blocked operation returns. */
interface Before {
  readonly prefixes: ReadonlyArray<Prefix>
  /** False if the prefixes are only examples, and do not reach every possible state. */
  readonly isComplete: boolean
  /** The state after an empty order. */
  readonly initial: string
}

/** The maximum number of states that are listed. It is below `MAX_PREFIXES`, so such a list omits none. */
const LISTED = 4

/** Such as "client 1's read() returned 244, but the counter was 239"; `undefined` if the state would mislead. */
export const wrongStateReason = (
  { blocked, isRead, model, operations, part }: Violation,
  { initial, isComplete, prefixes }: Before,
  clientOf: (x: Operation) => string
): string | undefined => {
  const x = operations[blocked]!
  const isAlone = operations.every((_, i) =>
    i === blocked || isRead[i]! || part.returns[i]! < part.calls[blocked]! || part.calls[i]! > part.returns[blocked]!
  )
  // An update that overlaps others may have taken effect before them, in another state.
  if (!isPlainRead(model, x) && (!isAlone || x.output === null)) return undefined
  const states = prefixes.filter(({ order }) => !order.includes(part.rows[blocked]!))
    .map(({ states }) => states.at(-1) ?? initial)
  const isCounter = model.name === "counter"
  const isAll = isComplete && prefixes.length <= LISTED
  // Only a counter's states are close enough to each other for one to stand for all.
  if (states.length === 0 || !(isAll || isCounter)) return undefined
  const call = `${clientOf(x)}'s ${x.op}(${x.value === null ? "" : short(x.value)})`
  const was = isAll
    ? `${states.join(" or ")}${isAlone ? "" : " when it returned"}`
    : `${states[0]!} after one of the longest valid orders`
  return `${call} returned ${short(x.output)}, but the ${isCounter ? "counter" : "state"} was ${was}`
}
