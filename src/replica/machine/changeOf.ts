/** Compares a value with what arrives after encoding and decoding. */
import * as Effect from "effect/Effect"
import * as Equal from "effect/Equal"
import { isData } from "../state/freeze.ts"
import { isPlain } from "../state/objects.ts"

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

const hasFields = (object: object): boolean => isPlain(object) || isData(object)

const changeOfFields = (sent: object, arrived: object, isLoose: boolean): string | undefined => {
  for (const [key, value] of Object.entries(sent)) {
    const change = Object.hasOwn(arrived, key) ? changeOf(value, Reflect.get(arrived, key), isLoose) : ""
    if (change !== undefined) return `[${JSON.stringify(key)}]${change}`
  }
  const added = isLoose ? undefined : Object.keys(arrived).find((key) => !(key in sent))
  return added === undefined ? undefined : `[${JSON.stringify(added)}]`
}

const changeOfItems = (sent: Iterable<unknown>, arrived: Iterable<unknown>, isLoose: boolean): string | undefined => {
  const [before, after] = [[...sent], [...arrived]]
  for (let at = 0; at < before.length; at++) {
    const change = changeOf(before[at], after[at], isLoose)
    if (change !== undefined) return `[${at}]${change}`
  }
  return before.length === after.length ? undefined : ""
}

const unless = (isSame: boolean): string | undefined => isSame ? undefined : ""

/**
 * The path of a difference; `undefined` if there is none. The order of fields does not count, an ordinary instance may
 * arrive as a plain object with its fields, and a Buffer as a Uint8Array. `isLoose` also allows further fields and
 * another `Schema.Class`, as another version of a Schema gives them.
 */
export const changeOf = (sent: unknown, arrived: unknown, isLoose = false): string | undefined => {
  if (!isObject(sent) || !isObject(arrived)) return unless(Object.is(sent, arrived))
  if (sent instanceof Uint8Array) return unless(arrived instanceof Uint8Array && Buffer.compare(sent, arrived) === 0)
  if (sent instanceof Date) return unless(arrived instanceof Date && Object.is(sent.getTime(), arrived.getTime()))
  if (Object.getPrototypeOf(sent) !== Object.getPrototypeOf(arrived)) {
    const isOrdinary = Object.prototype.toString.call(sent) === "[object Object]" && !(Symbol.iterator in sent)
    const mayArrive = isLoose ? hasFields(arrived) : isPlain(arrived) && !isData(sent)
    return isOrdinary && mayArrive ? changeOfFields(sent, arrived, isLoose) : ""
  }
  if (Array.isArray(sent)) return changeOfItems(sent, arrived as Array<unknown>, isLoose)
  if (hasFields(sent) || sent instanceof Error) return changeOfFields(sent, arrived, isLoose)
  if (Symbol.iterator in sent && !Effect.isEffect(sent))
    return changeOfItems(sent as Iterable<unknown>, arrived as Iterable<unknown>, isLoose)
  return Equal.isEqual(sent) ? unless(Equal.equals(sent, arrived)) : changeOfFields(sent, arrived, isLoose)
}
