/** Puts a fault into the words of a finding. */
import type { Breach } from "../adapter/protocol.ts"
import { stepLessons } from "../explanation/stepRules.ts"
import type { Context } from "./Context.ts"
import { isMajority } from "./Context.ts"
import type { Fault } from "./Fault.ts"
import { majorityTestsOf } from "./majority.ts"
import { type Call, entryAt, isSame, lastIndexOf, lastOf, type Turn, termAt } from "./Turn.ts"

/** The starter's helper that gives a wrong result, if the student has changed one. */
const brokenHelper = (turn: Turn, context: Context): string | undefined => {
  const { after } = turn
  const miscount = majorityTestsOf(turn, context).find(({ args, result }) =>
    result !== isMajority(context, Number(args[0]))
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
  parent === undefined ? [] : [...callersOf(parent), parent.name]

/** The methods whose results this call has used. A test for a majority is left out, because it has been checked. */
const helpersOf = (turn: Turn, call: Call, context: Context): ReadonlyArray<string> => {
  const checked = majorityTestsOf(turn, context)
  const used = turn.calls.filter((it) => it.parent === call && it.result !== undefined && !checked.includes(it))
  return [...new Set(used.map(({ name }) => name))].filter((name) => name !== call.name)
}

export const breachOf = ({ action, call, lesson, rule }: Fault, turn: Turn, context: Context): Breach => {
  const helper = turn.op === "start" ? undefined : brokenHelper(turn, context)
  return {
    rule,
    action,
    handler: helper ?? call.name,
    callers: helper === undefined ? [...new Set(callersOf(call))] : [],
    helpers: helper === undefined ? helpersOf(turn, call, context) : [],
    step: helper === undefined ? call.at : turn.at,
    lesson: lesson ?? stepLessons[rule]
  }
}
