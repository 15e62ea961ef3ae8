/**
 * Reads the members of the student's instance. The public ones decide whether a rule is broken. The private ones may
 * mean anything, so they only decide which method a finding names.
 */
import { type Entry, type Instance, isSame, type Position, type View } from "./Turn.ts"

const publicNames = new Set(["id", "peers", "host", "role", "term", "vote", "snapshot", "log", "commit", "sum"])

const privateOf = (instance: Instance): ReadonlyArray<readonly [string, unknown]> =>
  Object.entries(instance).filter(([name]) => !publicNames.has(name))

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null

/** Whether the class still has the starter's public members. */
export const hasView = (it: Instance): boolean =>
  ["follower", "candidate", "leader"].includes(it.role) && Array.isArray(it.log) && Array.isArray(it.snapshot)
  && ["term", "vote", "commit", "sum"].every((name) => name in it)

const logOf = (log: View["log"], known: View["log"]): View["log"] => {
  let same = 0
  while (same < log.length && same < known.length && isSame(log[same], known[same])) same++
  if (same === log.length && same === known.length) return known
  const copy = known.slice(0, same)
  for (let n = same; n < log.length; n++) copy.push([log[n]?.[0], log[n]?.[1]] as Entry)
  return copy
}

/** A copy of the public members, which shares with the earlier copy what has not changed. */
export const viewOf = ({ commit, log, role, snapshot, sum, term, vote }: View, known: View): View => ({
  role,
  term,
  vote: vote || null,
  snapshot: isSame(snapshot, known.snapshot) ? known.snapshot : [snapshot?.[0], snapshot?.[1]] as Position,
  log: logOf(log ?? [], known.log),
  commit,
  sum
})

/** The names of the private numbers. */
export const numbersOf = (instance: Instance): ReadonlyArray<string> =>
  privateOf(instance).filter(([, value]) => typeof value === "number").map(([name]) => name)

/** A text that changes with the private members. */
export const fingerprintOf = (instance: Instance): string => {
  try {
    return JSON.stringify(privateOf(instance), (_, it) => it instanceof Map || it instanceof Set ? [...it] : it)
  } catch {
    return ""
  }
}

const itemsOf = (value: unknown): ReadonlyArray<unknown> =>
  value instanceof Map
    ? [...value.keys()]
    : value instanceof Set
    ? [...value]
    : isObject(value)
    ? Object.values(value)
    : []

export const itemCountOf = (instance: Instance): number =>
  privateOf(instance).reduce((count, [, value]) => count + itemsOf(value).length, 0)

/** Whether a private set or list has the number. */
export const lists = (instance: Instance, number: number): boolean =>
  privateOf(instance).some(([, value]) => (value instanceof Set || Array.isArray(value)) && [...value].includes(number))

/** Whether a private member is the number, or is a plain record with it. */
export const keeps = (instance: Instance, number: number): boolean =>
  privateOf(instance).some(([, value]) =>
    value === number || isObject(value) && value.constructor === Object && Object.values(value).includes(number)
  )

/** Whether the class keeps a copy of its saved state, which each handler must then renew. */
export const keepsSavedCopy = (instance: Instance): boolean =>
  privateOf(instance).some(([, value]) => isObject(value) && "vote" in value && "log" in value)

const itemAt = (table: unknown, peer: number): unknown =>
  table instanceof Map ? table.get(peer) : isObject(table) ? table[peer] : undefined

/** A leader's nextIndex or matchIndex of a peer: in a table of that name, or in the peer's record. Else `null`. */
export const progressOf = (instance: Instance, which: "next" | "match", peer: number): unknown => {
  const table = instance[which] ?? instance[`${which}Index`]
  if (isObject(table)) return itemAt(table, peer)
  for (const [, value] of privateOf(instance)) {
    const record = itemAt(value, peer)
    const number = isObject(record) ? record[which] ?? record[`${which}Index`] : undefined
    if (number !== undefined) return number
  }
  return null
}
