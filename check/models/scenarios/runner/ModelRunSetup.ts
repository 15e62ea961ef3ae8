/** The line that begins a model run: `model NAME [SETTING=VALUE ...]`, such as `model lease lease=2`. */
import { canonical } from "../../../tools/explorer/Intern.ts"
import { everyModel } from "../../table/load.ts"
import type { ModelSpec } from "../../table/Table.ts"

type Fields = Readonly<Record<string, unknown>>

/** The fields of a table row that do not change its steps, and those that hold further settings. */
const fixed = [
  "name",
  "about",
  "layer",
  "root",
  "scope",
  "states",
  "large",
  "edges",
  "mustReach",
  "pinned",
  "liveness",
  "left",
  "settings"
]

/** The limits keep a scenario from exhausting memory, because these numbers multiply the steps of each state. */
const limits: Readonly<Record<string, number>> = { servers: 9, groups: 9, shards: 9, together: 4, pieces: 2 }
const largestNumber = 1_000
const longestList = 9

/** Each setting, with the field of the row that holds it; no field means the row itself. Budgets hide equal names. */
const settingsOf = (spec: ModelSpec): ReadonlyMap<string, { readonly value: unknown; readonly field?: string }> => {
  const inside = (field: "left" | "settings") =>
    Object.entries((spec as Fields)[field] ?? {}).map(([name, value]) => [name, { value, field }] as const)
  const own = Object.entries(spec).filter(([name]) => !fixed.includes(name))
  return new Map([...own.map(([name, value]) => [name, { value }] as const), ...inside("settings"), ...inside("left")])
}

/** Whether `value` has the type of `like`, and is within the limits. */
const fits = (value: unknown, like: unknown, limit = largestNumber): boolean => {
  if (typeof like === "number") return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= limit
  if (!Array.isArray(like)) return typeof value === typeof like && value !== null && !Array.isArray(value)
  return Array.isArray(value) && value.length <= longestList
    && value.every((one) => like.length === 0 || fits(one, like[0]))
}

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** `opening=N` keeps the first N commands of the model's opening. */
const withOpening = (whole: ModelSpec, text: string): ModelSpec => {
  const { pinned: _, ...spec } = whole
  const { length } = spec.root
  if (fits(parsed(text), 0, length)) return { ...spec, root: spec.root.slice(0, Number(text)) }
  throw new Error(`opening=${text}: expected opening=VALUE with a whole number from 0 to ${length}`)
}

const withSetting = (spec: ModelSpec, word: string): ModelSpec => {
  const [, name = word, text = ""] = /^(\w+)=(.*)$/.exec(word) ?? []
  if (name === "opening") return withOpening(spec, text)
  const settings = settingsOf(spec)
  const setting = settings.get(name)
  if (setting === undefined) {
    throw new Error(`model ${spec.name} has no setting "${name}" (it has ${[...settings.keys()].join(", ")})`)
  }
  const { field, value: like } = setting
  const [value, limit] = [parsed(text), limits[name] ?? largestNumber]
  if (!fits(value, like, limit)) {
    const expected = typeof like === "number"
      ? `a whole number from 0 to ${limit}`
      : `JSON like ${JSON.stringify(like)}`
    throw new Error(`${word}: expected ${name}=VALUE with ${expected}`)
  }
  const { pinned: _, ...rest } = spec
  const change = field === undefined ? { [name]: value } : { [field]: { ...(spec as Fields)[field]!, [name]: value } }
  return { ...rest, ...change } as ModelSpec
}

let table: ReadonlyArray<ModelSpec> | undefined

const findRow = (name: string | undefined): ModelSpec | undefined =>
  (table ??= everyModel()).find((spec) => spec.name === name)

const rowOf = (name: string | undefined): ModelSpec => {
  const row = findRow(name)
  if (row !== undefined) return row
  if (name === undefined) throw new Error("expected: model NAME")
  throw new Error(`no model is named "${name}"; "lockstep models" lists them`)
}

/** The model that a line names. Throws a one-line error if the table lacks the model or the setting. */
export const specOfLine = (line: string): ModelSpec => {
  const [, name, ...words] = line.trim().split(/\s+/)
  return words.reduce(withSetting, rowOf(name))
}

/** The line that names this model, with each setting in which it differs from its row of the table. */
export const lineOfSpec = (spec: ModelSpec): string => {
  const whole = findRow(spec.name) ?? spec
  const row = settingsOf(whole)
  const opening = spec.root.length < whole.root.length ? [`opening=${spec.root.length}`] : []
  const words = [...settingsOf(spec)]
    .filter(([name, { value }]) => row.has(name) && canonical(value) !== canonical(row.get(name)!.value))
    .map(([name, { value }]) => `${name}=${JSON.stringify(value).replaceAll(" ", "\\u0020")}`)
  return ["model", spec.name, ...words, ...opening].join(" ")
}
