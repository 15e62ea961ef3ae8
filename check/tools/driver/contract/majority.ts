/** Finds the student's tests for a majority, such as the starter's `isMajority`, by what they compute. */
import type { Context } from "./Context.ts"
import type { Call, Turn } from "./Turn.ts"

/** Whether the method needs only `peers` to refuse no votes, and to accept many. The experiment leaves the server alone. */
const isMajorityTest = ({ instance, peers }: Context, name: string): boolean => {
  const resultFor = (count: number): unknown => Object.getPrototypeOf(instance)[name].call({ peers: [...peers] }, count)
  try {
    return resultFor(0) === false && resultFor(100) === true
  } catch {
    return false
  }
}

/** The calls of a step that ask whether a count is a majority. */
export const majorityTestsOf = ({ calls }: Turn, context: Context): ReadonlyArray<Call> =>
  calls.filter(({ args, name, result }) =>
    args.length === 1 && typeof args[0] === "number" && typeof result === "boolean" && isMajorityTest(context, name)
  )
