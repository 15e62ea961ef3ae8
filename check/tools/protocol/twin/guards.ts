/** Checks that run around the user's functions, and find what freezing alone would let pass. */
import { isProxy } from "node:util/types"
import { changes, numberOf, ProtocolError, same } from "../values/index.ts"
import { withoutChance } from "./chance.ts"
import { placeOf } from "./Machine.ts"

export const changedInPlace = (path: string): ProtocolError =>
  new ProtocolError(`${path} is changed in place: a state is read-only, so return a changed copy`)

/** Whether this is the error of a write to a frozen value. The write may have changed nothing, or an argument. */
export const isRefusedWrite = (error: unknown): boolean =>
  error instanceof TypeError && /^Cannot (assign to read only|add|delete) property/.test(error.message)

export const impure = (name: string): ProtocolError =>
  new ProtocolError(
    `${name} is not pure: two calls on the same state differ; keep everything that changes in a variable of the state`
  )

/** Adds the function's name. `inside` is an error that was thrown inside the function, and so knows the line. */
export const refusalIn = (name: string, error: ProtocolError, inside: unknown = error): ProtocolError => {
  const place = placeOf(inside)
  return new ProtocolError(`${place === undefined ? "" : `${place}: `}${name}: ${error.message}`)
}

const { structuredClone: cloneOf } = globalThis
const cloneOfProxy = <T>(value: T, options?: Parameters<typeof structuredClone>[1]): T =>
  cloneOf(isProxy(value) ? { ...value } : value, options)

/** Calls a function while `structuredClone` accepts the proxy of a state. A `catch` could hide its refusal. */
export const withClonedProxies = <R>(call: () => R): R => {
  const { structuredClone } = globalThis
  globalThis.structuredClone = cloneOfProxy
  try {
    return call()
  } finally {
    globalThis.structuredClone = structuredClone
  }
}

/** A writable deep copy. Its Sets and Maps still look up by value, so that the user's code takes the same path. */
const thawed = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(thawed)
  const has = { value: (key: unknown): boolean => (value as Set<unknown>).has(key) }
  if (value instanceof Set) return Object.defineProperties(new Set([...value].map(thawed)), { has })
  if (!(value instanceof Map)) return Object.fromEntries(Object.entries(value).map(([key, at]) => [key, thawed(at)]))
  const copies = new Map([...value].map(([key, at]) => [key, thawed(at)]))
  const get = { value: (key: unknown): unknown => copies.get(same(key)) }
  return Object.defineProperties(new Map([...copies].map(([key, at]) => [thawed(key), at])), { has, get })
}

/** Calls a function on writable copies of states, and throws if a copy changes. The call's result is ignored. */
export const refuseWrites = <S extends object>(
  call: (...states: Array<S>) => unknown,
  states: ReadonlyArray<S>
): void => {
  const copies = states.map(thawed) as Array<S>
  try {
    withoutChance(() => call(...copies))
  } catch {
    // The call on the real state reports exceptions.
  }
  states.forEach((state, k) => refuseChanges(state, copies[k] as Record<string, unknown>))
}

const refuseChanges = (state: object, copy: Readonly<Record<string, unknown>>): void => {
  for (const [name, value] of Object.entries(state)) {
    let path: string | undefined = name
    try {
      path = numberOf(copy[name]) === numberOf(value) ? undefined : changes(value, copy[name], name, 0)[0]!.path
    } catch {
      // The variable no longer holds a value, so it has changed.
    }
    if (path !== undefined) throw changedInPlace(path)
  }
}

type Getter = (target: object, name: string | symbol) => unknown

/**
 * Makes a proxy's `get` or a getter that reports a reader outside strict mode, where a write to a frozen object fails
 * silently. Only a function that is itself outside strict mode can see such a caller, hence `new Function`.
 */
export const reportingSloppy = new Function(
  "get",
  "report",
  "return function probe(target, name) { if (probe.caller) report(); return get(target ?? this, name) }"
) as (get: Getter, report: () => void) => () => unknown
