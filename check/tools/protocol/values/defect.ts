/** Explains why something is not a value of a state. It runs only after the numbering has failed. */
import { show } from "./show.ts"

export const isRecord = (value: object): value is Readonly<Record<string, unknown>> => {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

const allowed = "use plain objects, arrays, Sets, Maps, strings, numbers, booleans and null"

const partsOf = (value: object, path: string): ReadonlyArray<readonly [string, unknown]> | undefined => {
  if (isRecord(value)) return Object.entries(value).map(([key, field]) => [path === "" ? key : `${path}.${key}`, field])
  if (Array.isArray(value)) return Array.from(value, (item, k) => [`${path}[${k}]`, item])
  if (value.constructor === Set) return [...value as Set<unknown>].map((item) => [`${path}{an element}`, item])
  if (value.constructor !== Map) return undefined
  return [...value as Map<unknown, unknown>].flatMap(([key, at]) => [[`${path}{a key}`, key], [`${path}{a value}`, at]])
}

/** The first part of `value` that a state cannot hold, as a sentence. `path` is the name of the whole value. */
export const defectOf = (value: unknown, path = "", around: ReadonlyArray<object> = []): string | undefined => {
  const subject = path === "" ? "the value" : path
  if (value === undefined) return `${subject} is undefined, which a state cannot hold: use null`
  if (Number.isNaN(value)) return `${subject} is NaN, which a state cannot hold`
  if (typeof value === "function" || typeof value === "symbol") return `${subject} is a ${typeof value}: ${allowed}`
  if (typeof value !== "object" || value === null) return undefined
  if (around.includes(value)) return `${subject} contains itself, which a state cannot do`
  const parts = partsOf(value, path)
  if (parts === undefined) return `${subject} is an instance of ${value.constructor?.name || "a class"}: ${allowed}`
  for (const [name, part] of parts) {
    const defect = defectOf(part, name, [...around, value])
    if (defect !== undefined) return defect
  }
  if (!(value instanceof Map)) return undefined
  const twice = [...value.keys()].map(show).find((key, k, keys) => keys.indexOf(key) < k)
  return twice === undefined ? undefined : `${subject} is a Map with the key ${twice} twice: write set(same(key), …)`
}
