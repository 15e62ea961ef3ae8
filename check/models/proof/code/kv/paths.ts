/** Runs a computation once for each way through its branches, and merges the results. */
import { FALSE, not, TRUE } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { merge } from "../../symbolic/index.ts"
import type { Value } from "../../symbolic/index.ts"

/** Whether a condition holds on the current path. */
export type Decide = (condition: Term) => boolean

/** `run` must ask the same questions whenever it gets the same answers. */
export const onAllPaths = (run: (decide: Decide) => Value, assumed: readonly Term[] = []): Value => {
  const path = [...assumed]
  const result = run((condition) => {
    if (condition === FALSE || path.includes(not(condition))) return false
    if (condition !== TRUE && !path.includes(condition)) path.push(condition)
    return true
  })
  // The run took each new condition for true. The other paths leave it at one of them.
  return path.reduceRight(
    (rest, condition, n) =>
      n < assumed.length ? rest : merge(condition, rest, onAllPaths(run, [...path.slice(0, n), not(condition)])),
    result
  )
}
