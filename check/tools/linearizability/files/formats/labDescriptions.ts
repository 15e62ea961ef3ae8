// Parses the texts by which the labs of MIT 6.824 and 6.5840 describe an operation on Porcupine's page.
import type { Json } from "../../history/Texts.ts"
import { exactInteger } from "./exact.ts"

/** The Input and Output of a Porcupine operation. */
export interface Described {
  readonly Input: Json
  readonly Output: Json
  /** It belongs to the store of the labs since 2025. */
  readonly isVersioned: boolean
}

/** A name, quoted arguments, and then nothing, one quoted result, or a tuple of them. */
const call = /^(\w+)\('(.*?)'\)(?: -> (?:'(.*)'|\('(.*)'\)))?$/s

/**
 * The operation, or `undefined` for a text of another model. The labs do not escape quotes, so a string that contains
 * the separator gives the wrong number of parts, and is not guessed at.
 */
export const described = (description: string): Described | undefined => {
  const [, Op, given, result, tuple] = call.exec(description) ?? []
  if (Op === undefined) return undefined
  const inputs = given!.split("', '")
  const outputs = tuple?.split("', '") ?? []
  const Key = inputs[0]!
  // Any other result would have become a part of the last argument.
  if (given!.includes("') ")) return undefined
  switch (`${Op} ${inputs.length} -> ${result === undefined ? outputs.length : "value"}`) {
    case "get 1 -> value":
      return { Input: { Op, Key }, Output: { Value: result! }, isVersioned: false }
    case "put 2 -> 0":
    case "append 2 -> 0":
      return { Input: { Op, Key, Value: inputs[1]! }, Output: {}, isVersioned: false }
    case "get 1 -> 3":
      return withVersion(outputs[1]!, (Version) => [{ Op, Key }, { Value: outputs[0]!, Version, Err: outputs[2]! }])
    case "put 3 -> 1":
      return withVersion(inputs[2]!, (Version) => [{ Op, Key, Value: inputs[1]!, Version }, { Err: outputs[0]! }])
    default:
      return undefined
  }
}

const withVersion = (digits: string, make: (version: Json) => readonly [Json, Json]): Described | undefined => {
  if (!/^\d+$/.test(digits)) return undefined
  const [Input, Output] = make(exactInteger(digits))
  return { Input, Output, isVersioned: true }
}
