/** A finding as JSON that loses nothing. docs/reference/formats.md describes the document. */
import type { Counts, Finding, LimitName, Method, Step, Verdict } from "./Finding.ts"

export type Json = null | boolean | number | string | ReadonlyArray<Json> | { readonly [key: string]: Json }

type BehaviourJson = ReadonlyArray<
  { readonly action: string; readonly args: ReadonlyArray<Json>; readonly state: Json }
>

/** Every field is always present. */
export interface FindingJson {
  readonly verdict: Verdict
  readonly title: string
  readonly counts: Counts
  readonly method: Method | null
  readonly property: string | null
  readonly limit: LimitName | null
  readonly behaviour: BehaviourJson
  readonly loop: number | null
  readonly detail: ReadonlyArray<string>
  readonly witnesses: ReadonlyArray<{ readonly property: string; readonly behaviour: BehaviourJson }>
  readonly notes: ReadonlyArray<string>
}

/** A value that JSON lacks becomes an object with one key, which starts with `#`. */
const encoded = (value: unknown): Json => {
  if (typeof value === "bigint") return { "#bigint": String(value) }
  if (typeof value === "number" && !Number.isFinite(value)) return { "#number": String(value) }
  if (typeof value !== "object" || value === null) return (value ?? null) as Json
  if (Array.isArray(value)) return value.map(encoded)
  if (value instanceof Set) return { "#set": Array.from(value, encoded) }
  if (value instanceof Map) return { "#map": Array.from(value, encoded) }
  const fields = Object.entries(value).map(([key, field]) => [key, encoded(field)] as const)
  return fields.some(([key]) => key.startsWith("#")) ? { "#object": fields } : Object.fromEntries(fields)
}

const behaviourJson = (behaviour: ReadonlyArray<Step>): BehaviourJson =>
  behaviour.map(({ action, args, state }) => ({ action, args: args.map(encoded), state: encoded(state) }))

export const jsonOf = (finding: Finding): FindingJson => {
  const { behaviour = [], counts, detail = [], notes = [], title, verdict, witnesses = [] } = finding
  return {
    verdict,
    title,
    counts,
    method: finding.method ?? null,
    property: finding.property ?? null,
    limit: finding.limit ?? null,
    behaviour: behaviourJson(behaviour),
    loop: finding.loop ?? null,
    detail,
    witnesses: witnesses.map(({ behaviour, property }) => ({ property, behaviour: behaviourJson(behaviour) })),
    notes
  }
}
