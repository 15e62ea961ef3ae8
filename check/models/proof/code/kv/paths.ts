/** Runs a computation once for each way through its branches, and merges the results. */
import { FALSE, not, number, TRUE } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { merge } from "../../symbolic/index.ts"
import type { Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"

/** Whether a condition holds on the current path. */
export type Decide = (condition: Term) => boolean

/** The code throws an exception on this path. That is a step not taken, so any result may stand for it. */
export class Throws extends Error {}

const merged = (run: (decide: Decide) => Value, assumed: readonly Term[]): Value | undefined => {
  const path = [...assumed]
  let result: Value | undefined
  try {
    result = run((condition) => {
      if (condition === FALSE || path.includes(not(condition))) return false
      if (condition !== TRUE && !path.includes(condition)) path.push(condition)
      return true
    })
  } catch (error) {
    if (!(error instanceof Throws)) throw error
  }
  // The run took each new condition for true. The other paths leave it at one of them.
  return path.reduceRight((rest, condition, n) => {
    const other = n < assumed.length ? undefined : merged(run, [...path.slice(0, n), not(condition)])
    return rest && other ? merge(condition, rest, other) : rest ?? other
  }, result)
}

/** `run` must ask the same questions whenever it gets the same answers. */
export const onAllPaths = (run: (decide: Decide) => Value): Value =>
  merged(run, []) ?? refuse("the code always throws an exception here")

/** How many unknowns each path of a rule has drawn. A path of a callback or of a loop's turn has no entry. */
const drawn = new WeakMap<Decide, number>()

/** `onAllPaths` for a whole rule. */
export const onPathsOfRule = (run: (decide: Decide) => Value): Value =>
  onAllPaths((decide) => {
    drawn.set(decide, 0)
    return run(decide)
  })

/**
 * A number for the key of a result that the values do not determine, such as whether two equal tables are one object.
 * Each evaluation on a path gets another number, so two such results are never taken for equal.
 */
export const nextUnknown = (decide: Decide): Term => {
  const count = drawn.get(decide)
    ?? refuse("this result is unknown to the proof, and may not be in a loop or a callback")
  drawn.set(decide, count + 1)
  return number(count)
}
