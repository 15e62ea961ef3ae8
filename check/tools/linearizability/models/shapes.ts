// What values and outputs of operations look like, with words for error messages.
import type { ShapeOf } from "../history/Model.ts"

/** Values that the first character of their JSON tells. */
const beginning = (begins: string, words: string): ShapeOf => ({
  words,
  begins,
  accepts: (v) => begins.includes(JSON.stringify(v)[0]!)
})

const DIGITS = "-0123456789"

export const nothing = beginning("n", "null")
export const anything = beginning(`ntf"[{${DIGITS}`, "a JSON value")
export const something = beginning(`tf"[{${DIGITS}`, "a JSON value other than null")
export const text = beginning('"', "a string")
export const textOrNull = beginning('n"', "a string or null")
export const truth = beginning("tf", "true or false")
export const yes = beginning("t", "true")
export const truthOrNull = beginning("ntf", "true, false or null")
export const number = beginning(DIGITS, "a number")
export const numberOrNull = beginning(`n${DIGITS}`, "a number or null")
export const list = beginning("[", "a list")
export const integer: ShapeOf = { words: "an integer", accepts: Number.isInteger }
export const fromTo: ShapeOf = { words: "[from, to]", accepts: (v) => Array.isArray(v) && v.length === 2 }
export const textFromTo: ShapeOf = {
  words: "[from, to], each a string or null",
  accepts: (v) => Array.isArray(v) && v.length === 2 && v.every(textOrNull.accepts)
}
export const versionOrNull = beginning(`n${DIGITS}`, "a version or null")
export const versionOrNot = beginning(`tf${DIGITS}`, "a version, true or false")
export const versionAndValue: ShapeOf = {
  words: "[version, value]",
  accepts: (v) => Array.isArray(v) && v.length === 2 && (v[0] === null || typeof v[0] === "number")
}
