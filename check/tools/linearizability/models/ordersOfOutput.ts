// A handwritten `step` only says whether it allows an output, so it refuses a listing in all orders of keys but one. The
// output itself suggests that order: `["u3", "u1"]` and `"/users/u3 /users/u1"` both name the entry `u3` before `u1`.
import { isObject } from "../history/keyOrder.ts"
import type { Order } from "./Place.ts"

const { isMap, isSet } = process.getBuiltinModule("node:util").types

/** The runs of letters and digits in a value. Online, an output may have a Set or a Map. */
const wordsOf = (value: unknown): ReadonlyArray<string> => {
  if (!isObject(value)) return String(value).match(/[\p{L}\p{N}]+/gu) ?? []
  const parts: Iterable<unknown> = Array.isArray(value) || isSet(value) || isMap(value) ? value : Object.entries(value)
  return [...parts].flatMap(wordsOf)
}

/**
 * The order in which the output names the entries of an object, and the reverse. An entry stands where the words of its
 * key first occur, or else where the last word of its value to occur does. The entries that are not named follow.
 */
export const ordersOfOutput = (output: unknown): ReadonlyArray<Order> => {
  const text = ` ${wordsOf(output).join(" ")} `
  const positions = new Map<string, number>()
  const positionOf = (phrase: string): number => {
    if (!positions.has(phrase)) positions.set(phrase, text.indexOf(` ${wordsOf(phrase).join(" ")} `))
    return positions.get(phrase)!
  }
  const rankOf = (key: string, value: unknown): number => {
    if (positionOf(key) !== -1) return positionOf(key)
    const last = wordsOf(value).reduce((latest, word) => Math.max(latest, positionOf(word)), -1)
    return last === -1 ? text.length : last
  }
  const named: Order = (keys, _, record) =>
    keys.map((key) => ({ key, rank: rankOf(key, record[key]) })).sort((a, b) => a.rank - b.rank).map(({ key }) => key)
  return [named, (keys, place, record) => named(keys, place, record).toReversed()]
}
