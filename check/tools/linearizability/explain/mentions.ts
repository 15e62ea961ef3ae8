// A model with choices has a long core that no search can shrink. If a job was claimed twice, the reader needs only the last
// calls about that job.
import { isObject } from "../history/keyOrder.ts"
import type { Json } from "../history/Texts.ts"
import type { Violation } from "./Violation.ts"

/** So many calls are shown. */
const MENTIONS = 4

/** The strings and numbers in a value. */
const wordsIn = (value: unknown): ReadonlyArray<unknown> => {
  if (typeof value === "string" || typeof value === "number") return [value]
  return isObject(value) ? Object.values(value["$args"] ?? value).flatMap(wordsIn) : []
}

/**
 * The last calls whose arguments or output have the value of the blocked call. That is its output, or else the first of
 * the `expected` outputs, or else its arguments.
 */
export const lastMentions = (
  { blocked, operations, part }: Violation,
  expected: ReadonlyArray<Json> | undefined
): ReadonlyArray<number> => {
  const { output, value } = operations[blocked]!
  const wanted = new Set([output, expected?.[0], value].map(wordsIn).find(({ length }) => length > 0))
  const mentions = (i: number): boolean =>
    wordsIn([operations[i]!.value, operations[i]!.output]).some((word) => wanted.has(word))
  return [...operations.keys()].filter((i) => i !== blocked && part.calls[i]! < part.returns[blocked]! && mentions(i))
    .slice(-MENTIONS)
}
