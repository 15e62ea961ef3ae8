// A counter.
import { counting } from "../procedures/counting.ts"
import type { History } from "../history/History.ts"
import { exactSum } from "../history/largeIntegers.ts"
import type { Model } from "../history/Model.ts"
import type { Part } from "../history/Procedure.ts"
import { orGeneral } from "../procedures/race.ts"
import { sameCall } from "./calls.ts"
import { nothing, number, numberOrNull } from "./shapes.ts"

/** A sum of fractions, and what bounds the rounding of whoever adds them as binary numbers: how many, and how large. */
interface Rounded {
  readonly sum: number
  readonly adds: number
  readonly size: number
}

/** A string is an integer beyond 2^53. */
type Count = number | string | Rounded

const plus = (count: Count, by: number): Count => {
  if (by === 0) return count
  const isInteger = typeof count === "string" || Number.isInteger(count)
  if (isInteger && Number.isInteger(by)) return exactSum(count as number | string, by)
  const { adds, size, sum } = typeof count === "object" ? count : { adds: 0, size: Math.abs(Number(count)), sum: Number(count) }
  return { sum: decimalSum(sum, by), adds: adds + 1, size: decimalSum(size, Math.abs(by)) }
}

/** Does the counter show this? 0.1 and 0.2 make 0.3, and for many programs 0.30000000000000004. */
const shows = (count: Count, output: unknown): boolean => {
  if (typeof count === "number") return output === count
  if (typeof count === "string") return Number.isInteger(output) && BigInt(output as number) === BigInt(count)
  return Math.abs((output as number) - count.sum) <= (count.adds + 2) * Number.EPSILON * count.size
}

/** The sum as on paper: it has as many decimals as the longer of both. */
const decimalSum = (a: number, b: number): number => Number((a + b).toFixed(Math.min(100, Math.max(decimals(a), decimals(b)))))

const decimals = (n: number): number => {
  const [digits, exponent = "0"] = String(n).split("e") as [string, string?]
  return Math.max(0, (digits.split(".")[1]?.length ?? 0) - Number(exponent))
}

/**
 * A counter, 0 at first: `add` d, which answers nothing or the new value, and `read` -> value. Fractions are added as
 * decimals; answers may differ from that by what rounding explains.
 */
export const counter: Model = {
  name: "counter",
  operations: {
    add: { value: number, output: numberOrNull },
    read: { value: nothing, output: number }
  },
  init: 0,
  step: (count: Count, x) => {
    if (x.op === "read") return x.return === null || shows(count, x.output) ? count : undefined
    const after = plus(count, x.value as number)
    return x.return === null || x.output === null || shows(after, x.output) ? after : undefined
  },
  reads: (x) => x.op === "read" || x.value === 0,
  alike: sameCall,
  from: (value) => (typeof value === "number" ? { ...counter, init: value } : undefined),
  describeState: (count: Count) => String(typeof count === "object" ? count.sum : count),
  procedure: (history, model) => orGeneral(history, model, counting(history), replayer(history))
}

/** `step`, said once more for long orders: see `Procedure.replay`. */
const replayer = ({ opNames, ops, outputs, texts, values }: History) => {
  const add = opNames.indexOf("add")
  const none = texts.of(null)
  return ({ answered, rows }: Part, order: Int32Array): number | undefined => {
    let count: Count = 0
    for (const i of order) {
      const row = rows[i]!
      if (ops[row] === add) count = plus(count, texts.json(values[row]!) as number)
      if (answered[i] === 1 && outputs[row] !== none && !shows(count, texts.json(outputs[row]!))) return i
    }
    return undefined
  }
}
