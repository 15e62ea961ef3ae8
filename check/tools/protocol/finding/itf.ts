/** A finding's behaviour in the Informal Trace Format (ITF), which the tools around Apalache and Quint read. */
import { pairsOf } from "../values/index.ts"
import type { Finding } from "./Finding.ts"
import type { Json } from "./json.ts"

/** The variable in which Quint's test drivers expect the action's name. */
const actionVariable = "mbt::actionTaken"

const isField = (key: string): boolean => /^[A-Za-z]\w*$/.test(key)

const encodedFields = (record: object): Readonly<Record<string, Json>> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, encoded(value)]))

/** ITF has neither null nor fractions. An object is a record if all of its keys are names, and otherwise a map. */
const encoded = (value: unknown): Json => {
  if (typeof value === "string" || typeof value === "boolean") return value
  if (value === null || value === undefined) return "Nil"
  if (typeof value === "bigint" || Number.isInteger(value)) return { "#bigint": String(BigInt(value as number)) }
  if (typeof value !== "object") return { "#unserializable": String(value) }
  if (Array.isArray(value)) return value.map(encoded)
  if (value instanceof Set) return { "#set": Array.from(value, encoded) }
  const keys = value instanceof Map ? [] : Object.keys(value)
  return keys.length > 0 && keys.every(isField) ? encodedFields(value) : { "#map": pairsOf(value).map(encoded) }
}

/** A finding without a behaviour gives a trace without states. */
export const itfTrace = ({ behaviour = [], loop, title, verdict }: Finding): Json => ({
  "#meta": { format: "ITF", description: `${verdict}: ${title}` },
  vars: [...new Set(behaviour.flatMap(({ state }) => Object.keys(state))), actionVariable],
  states: behaviour.map(({ action, args, state }, index) => ({
    "#meta": { index, args: args.map(encoded) },
    ...encodedFields(state),
    [actionVariable]: action
  })),
  ...(loop === undefined ? {} : { loop })
})
