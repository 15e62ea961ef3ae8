/** Lists, values and operations of the key-value store, as parts of a sentence. */
import { livesOf, untilOf } from "../../../../src/kv/Map.ts"
import type { Operation, Response, Said } from "../../../../src/kv/Map.ts"
import { operation as notation } from "../../kv/Notation.ts"

/** `a, b and c`. */
export const listed = (items: ReadonlyArray<string | number>, none = "none"): string =>
  items.length < 2 ? `${items[0] ?? none}` : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`

/** `shard 1`, `shards 1 and 2` or `no shard`. */
export const numbered = (noun: string, items: ReadonlyArray<string | number>): string =>
  items.length === 0 ? `no ${noun}` : `${noun}${items.length > 1 ? "s" : ""} ${listed(items)}`

/** A key that has a control character, as those of locks do, is quoted. */
export const keyText = (key: string): string => /^[!-~]+$/.test(key) ? key : JSON.stringify(key)

export const valueText = (value: string | null): string => value === null ? "absent" : JSON.stringify(value)

export const resultText = (response: Response): string => response === null ? "OK" : JSON.stringify(response)

/** `a is "1" and b is absent`. */
export const valuesText = (values: ReadonlyArray<Said>): string =>
  listed(values.map(([key, value]) => `${keyText(key)} is ${valueText(value)}`))

/** `append k x`, or `set a to "1" if b is absent`. */
export const operationText = (operation: Operation): string => {
  if (operation.op !== "swap") return notation(operation)
  const writes = [
    ...operation.to.map(([key, value]) =>
      value === null ? `delete ${keyText(key)}` : `set ${keyText(key)} to ${valueText(value)}`
    ),
    ...livesOf(operation).map(([key, life]) =>
      life === null ? `keep the TTL of ${keyText(key)}` : `give ${keyText(key)} a TTL of ${life}`
    )
  ]
  const conditions = [
    ...operation.from.map((pair) => valuesText([pair])),
    ...untilOf(operation).map(([key, end]) => `${keyText(key)} ${end === null ? "has no TTL" : `lasts until ${end}`}`)
  ]
  return listed(writes, "write nothing") + (conditions.length === 0 ? "" : `, if ${listed(conditions)}`)
}

/** The result of a `get` that finds no key is not `OK`. */
export const resultOf = (operation: Operation, response: Response): string =>
  response === null && (operation.op === "get" || operation.op === "add") ? "nil" : resultText(response)
