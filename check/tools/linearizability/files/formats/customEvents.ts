// The meaning of events for a custom model, which gets each value and each reply as the file has it.
import { HistoryError, isAnswered } from "../../history/History.ts"
import type { History } from "../../history/History.ts"
import { canonical } from "../../history/Texts.ts"
import type { KeyPlace, OperationTest, Read } from "./Format.ts"
import { NO_PAIR } from "./Pairs.ts"
import type { Pairs } from "./Pairs.ts"

/**
 * Suppose that every invocation has a pair. `[key nil]` names a key if its operation takes no argument. For another
 * operation it may be the argument, as `[key [from to]]` may be, so the file is refused.
 */
export const customKeyPlace = (history: History, pairs: Pairs, file: string, takesValue: OperationTest): KeyPlace => {
  const { length, lines, opNames, ops, texts, values } = history
  const haveValues = opNames.map(takesValue)
  let areAllPairs = true
  let certain: number | undefined
  let doubtful: number | undefined
  for (let row = 0; row < length; row++) {
    const op = opNames[ops[row]!]!
    const key = pairs.key(op, values[row]!)
    areAllPairs &&= key !== NO_PAIR
    if (key === NO_PAIR || key === 0) continue
    const [rest, isUnused] = [pairs.value(values[row]!), !haveValues[ops[row]!]!]
    if (rest === 0 && isUnused) certain ??= row
    if (rest === 0 || isUnused || op === "cas" && texts.isList(rest)) doubtful ??= row
  }
  if (areAllPairs && certain !== undefined) return "in-values"
  const row = areAllPairs ? doubtful : certain
  if (row === undefined) return "none"
  const value = texts.text(pairs.whole(values[row]!))
  const reason = `${value} may be a key with its value, or all a value: say --keys in-values or --keys none`
  throw new HistoryError({ file, line: lines[row]!, reason })
}

/** Jepsen writes the success of these operations as `:ok`, and their refusal as `:fail`. */
const acknowledged = ["cas", "acquire", "tryacquire", "release"]

/**
 * Many clients repeat the invoked value in the `:ok` of an operation without a result, so such a reply also matches null.
 * An operation without an argument has no value to repeat: Knossos copies its reply into the invocation. Null is doubtful
 * if another reply of the operation has a result.
 *
 * If no reply of an acknowledged operation says more than `:ok`, its outputs become true.
 */
export const customReplies = (
  history: History,
  isCustom: OperationTest,
  takesValue: OperationTest
): Read["otherOutputs"] => {
  const { opNames, ops, outputs, texts, values } = history
  const answered = ops.keys().filter((row) => isAnswered(history, row)).toArray()
  const results = answered.filter((row) => outputs[row] !== 0 && outputs[row] !== values[row])
  const withResults = new Set(results.map((row) => opNames[ops[row]!]!))
  const succeeded = new Set<string>()
  for (const name of acknowledged.filter((op) => opNames.includes(op) && isCustom(op))) {
    if (withResults.has(name)) continue
    for (const row of answered) if (opNames[ops[row]!] === name) outputs[row] = texts.of(true)
    succeeded.add(name)
  }
  const repeating = new Set(opNames.filter((op) => isCustom(op) && takesValue(op)))
  return ({ op, output, value }, onlyCertain = false) => {
    if (succeeded.has(op)) return [null, value]
    if (onlyCertain && withResults.has(op)) return []
    const isRepeated = output === value || typeof output === "object" && canonical(output) === canonical(value)
    return value !== null && isRepeated && repeating.has(op) ? [null] : []
  }
}
