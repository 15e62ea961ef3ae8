/** Refuses a protocol of the wrong shape. A misspelt key would otherwise leave a property unchecked. */
import { didYouMean, givenNames } from "../../support/fields.ts"
import { ProtocolError } from "../values/index.ts"
import type { Protocol } from "./Protocol.ts"

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value)
const isFunction = (value: unknown): boolean => typeof value === "function"
const isAction = (value: unknown): boolean =>
  isFunction(value) || (isObject(value) && Array.isArray(value.domains) && isFunction(value.step))
const isPair = (value: unknown): boolean => Array.isArray(value) && value.length === 2 && value.every(isFunction)

/** The methods of an instance's class, and other fields that `Object.keys` misses. */
const inheritedNames = (value: object): ReadonlyArray<string> => {
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === null) return []
  return [...Object.getOwnPropertyNames(prototype).filter((name) => !(name in {})), ...inheritedNames(prototype)]
}

const tables: Readonly<Record<string, readonly [fits: (entry: unknown) => boolean, wanted: string]>> = {
  actions: [isAction, "a function or the result of each()"],
  always: [isFunction, "a function"],
  sometimes: [isFunction, "a function"],
  everyStep: [isFunction, "a function"],
  leadsTo: [isPair, "a pair of functions"]
}
const functions = ["fair", "stronglyFair", "within"]
export const protocolFields: ReadonlyArray<string> = ["init", ...Object.keys(tables), ...functions, "symmetry"]

export const validate = <S extends object>(protocol: Protocol<S>): void => {
  const given: unknown = protocol
  if (!isObject(given) || given.actions === undefined) {
    throw new ProtocolError("a protocol must be an object with init and actions")
  }
  const unknown = givenNames(given).find((key) => !protocolFields.includes(key))
  if (unknown !== undefined) {
    const hint = didYouMean(unknown, protocolFields) || `; it has ${protocolFields.join(", ")}`
    throw new ProtocolError(`a protocol has no "${unknown}"${hint}`)
  }
  if (!Array.isArray(given.init) || given.init.length === 0 || !given.init.every(isObject)) {
    throw new ProtocolError("init must be an array of at least one state, and a state must be an object of variables")
  }
  for (const [key, [fits, wanted]] of Object.entries(tables)) {
    const table = given[key] ?? {}
    if (!isObject(table) || Symbol.iterator in table) {
      throw new ProtocolError(`${key} must be an object with names as its keys`)
    }
    const [inherited] = inheritedNames(table)
    if (inherited !== undefined) {
      throw new ProtocolError(`${key} must be a plain object: its ${inherited} is inherited, and would be left out`)
    }
    const wrong = Object.keys(table).find((name) => !fits(table[name]))
    if (wrong !== undefined) throw new ProtocolError(`${key}.${wrong} must be ${wanted}`)
  }
  const wrong = functions.find((key) => given[key] !== undefined && !isFunction(given[key]))
  if (wrong !== undefined) throw new ProtocolError(`${wrong} must be a function`)
}
