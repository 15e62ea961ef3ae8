/** Finds a change in place, by comparing the user's objects with their snapshots. */
import { changes, ProtocolError } from "../values/index.ts"
import { unshared } from "./copies.ts"
import { namedFieldIn, namedFieldOf } from "./namedFields.ts"
import { array, record, set } from "./Snapshot.ts"
import type { Snapshot } from "./Snapshot.ts"
import type { State } from "./State.ts"

type Fields = Readonly<Record<string, unknown>>

export const changedInPlace = (path: string): ProtocolError =>
  new ProtocolError(`${path} is changed in place: a state is read-only, so return a changed copy`)

/** Whether this is the error of a write to a frozen value, such as a result of `same`. */
export const isRefusedWrite = (error: unknown): boolean =>
  error instanceof TypeError && /^Cannot (assign to read only|add|delete) property/.test(error.message)

const holds = (part: Snapshot, value: unknown): boolean => part.value === value && (part.isFixed || isIntact(part))

const holdAll = (parts: ReadonlyArray<Snapshot>, items: ReadonlyArray<unknown>): boolean => {
  if (items.length !== parts.length) return false
  for (let k = 0; k < parts.length; k++) if (!holds(parts[k]!, items[k])) return false
  return true
}

const isIntact = ({ keys, kind, parts, value }: Snapshot): boolean => {
  let k = 0
  if (kind === record) {
    for (const key in value as Fields) {
      if (k === parts.length || keys[k]!.value !== key || !holds(parts[k++]!, (value as Fields)[key])) return false
    }
    return k === parts.length
  }
  if (namedFieldOf(value as object) !== undefined) return false
  if (kind === set) {
    for (const element of value as Set<unknown>) if (k === parts.length || !holds(parts[k++]!, element)) return false
    return k === parts.length
  }
  if (kind === array) return holdAll(parts, value as Array<unknown>)
  const pairs = value as Map<unknown, unknown>
  return holdAll(keys, [...pairs.keys()]) && holdAll(parts, [...pairs.values()])
}

/** Where a value, which is called `name`, differs from its snapshot. */
export const changeIn = (snapshot: Snapshot, value: unknown, name: string): string | undefined => {
  if (holds(snapshot, value)) return undefined
  try {
    return changes(unshared(snapshot), value, name, 0)[0]?.path ?? (namedFieldIn(value, name) && name)
  } catch (error) {
    // The variable no longer holds a value.
    if (error instanceof ProtocolError) return name
    throw error
  }
}

/** The path of a part of the state that has changed since the state was made. */
export const changedPath = <S>({ object, parts, variables: { names } }: State<S>): string | undefined => {
  let count = 0
  for (const name in object as Fields) {
    if (!Object.prototype.hasOwnProperty.call(object, name)) continue
    const place = names[count] === name ? count : names.indexOf(name)
    const path = place < 0 ? name : changeIn(parts[place]!, (object as Fields)[name], name)
    if (path !== undefined) return path
    count++
  }
  return count === names.length ? undefined : names.find((name) => !Object.hasOwn(object as Fields, name))
}
