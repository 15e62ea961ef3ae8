/** Puts a fault into the words of a finding. */
import type { Breach } from "../adapter/protocol.ts"
import { stepLessons } from "../explanation/stepRules.ts"
import { helpersOf, isHelper } from "./blame.ts"
import type { Context } from "./Context.ts"
import { isMajority } from "./Context.ts"
import type { Fault } from "./Fault.ts"
import { type Call, entryAt, isSame, lastIndexOf, lastOf, type Turn, termAt } from "./Turn.ts"

/** The starter's helper that gives a wrong result, if the student has changed one. */
const brokenHelper = (turn: Turn, context: Context): string | undefined => {
  const { after } = turn
  const miscount = turn.calls.find(({ args: [count], name, result }) =>
    /^is(Majority|Quorum)$/.test(name) && typeof count === "number" && result !== isMajority(context, count)
  )
  if (miscount !== undefined) return miscount.name
  const last = lastIndexOf(after)
  const checks: Readonly<Record<string, readonly [number, (result: never) => boolean]>> = {
    lastIndex: [0, (result: number) => result === last],
    termAt: [last, (result: number) => result === termAt(after, last)],
    position: [last, (result: [number, number]) => isSame(result, lastOf(after))],
    entriesAfter: [
      last - 1,
      (result: Array<[number, number]>) => !after.log[0] || isSame(result[0], entryAt(after, last))
    ]
  }
  return Object.entries(checks).find(([name, [index, isRight]]) => {
    const helper = context.instance[name]
    try {
      return typeof helper === "function" && !isRight(helper.call(context.instance, index) as never)
    } catch {
      return false
    }
  })?.[0]
}

/** The names of a call's callers, the outermost first. */
export const callersOf = ({ parent }: Call): ReadonlyArray<string> =>
  parent === undefined ? [] : [...callersOf(parent), ...isHelper(parent) ? [] : [parent.name]]

export const breachOf = ({ action, call, lesson, rule }: Fault, turn: Turn, context: Context): Breach => {
  const helper = turn.op === "start" ? undefined : brokenHelper(turn, context)
  return {
    rule,
    action,
    handler: helper ?? call.name,
    callers: helper === undefined ? [...new Set(callersOf(call))] : [],
    helpers: helper === undefined ? helpersOf(turn, call) : [],
    step: helper === undefined ? call.at : turn.at,
    lesson: lesson ?? stepLessons[rule]
  }
}
