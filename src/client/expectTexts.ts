/** Checks the arguments of a call, for callers without a compiler. */
import type { Operation, Said } from "../kv/Map.ts"

const textsIn = (pairs: ReadonlyArray<Said>): ReadonlyArray<unknown> =>
  pairs.flatMap(([key, value]) => value === null ? [key] : [key, value])

/** The keys and values of the operation, without each `null` that stands for an absent key. */
const textsOf = (operation: Operation): ReadonlyArray<unknown> => {
  if (operation.op === "swap") return textsIn([...operation.from, ...operation.to])
  if (operation.op === "remove") return operation.keys
  if (operation.op === "clear") return []
  if (operation.op === "cas") return textsIn([[operation.key, operation.from], [operation.key, operation.to]])
  return "value" in operation ? [operation.key, operation.value] : [operation.key]
}

/** Throws a `TypeError` that names the call, unless each key and value is a string or bytes. */
export const expectTexts = (operation: Operation, call: string = operation.op): void => {
  for (const text of textsOf(operation)) {
    if (typeof text === "string" || text instanceof Uint8Array) continue
    const found = text === undefined || text === null ? text : `of type ${typeof text}`
    throw new TypeError(`${call}: a key or value is ${found}: expected a string`)
  }
}
