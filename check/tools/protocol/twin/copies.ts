/** Makes new objects from a snapshot. Only audits and error messages need them. */
import { same } from "../values/index.ts"
import { setField } from "../values/numbers.ts"
import { array, map, set } from "./Snapshot.ts"
import type { Snapshot } from "./Snapshot.ts"

export type Copy = (snapshot: Snapshot) => unknown

/** A composite value of the same kind, with `copy` applied to its keys and parts. */
export const rebuilt = ({ keys, kind, parts }: Pick<Snapshot, "keys" | "kind" | "parts">, copy: Copy): object => {
  if (kind === array) return parts.map(copy)
  if (kind === set) return new Set(parts.map(copy))
  if (kind === map) return new Map(parts.map((part, k) => [copy(keys[k]!), copy(part)]))
  const fields = {}
  parts.forEach((part, k) => setField(fields, copy(keys[k]!) as string, copy(part)))
  return fields
}

/** The value as it was recorded. No two parts are one object, except for results of `same`. */
export const unshared: Copy = (snapshot) => snapshot.isFixed ? snapshot.value : rebuilt(snapshot, unshared)

export const frozen: Copy = (snapshot) => same(unshared(snapshot))

/** Each Set has its records twice. */
export const doubled: Copy = (snapshot) => {
  const { hasLooseKeys, kind, parts, value } = snapshot
  if (!hasLooseKeys) return value
  return kind === set ? new Set(parts.flatMap((part) => [part.value, unshared(part)])) : rebuilt(snapshot, doubled)
}
