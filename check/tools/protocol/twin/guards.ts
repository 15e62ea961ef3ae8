/** Checks that run around the user's functions, and find what freezing alone would let pass. */
import { changes, numberOf, ProtocolError, same } from "../values/index.ts"

export const changedInPlace = (path: string): ProtocolError =>
  new ProtocolError(`${path} is changed in place: a state is read-only, so return a changed copy`)

/** Whether this is the error of a write to a frozen value. The write may have changed nothing, or an argument. */
export const isRefusedWrite = (error: unknown): boolean =>
  error instanceof TypeError && /^Cannot (assign to read only|add|delete) property/.test(error.message)

const forbidden = (name: string) => (): never => {
  throw new ProtocolError(`${name} is not a function of the state: use each() for a choice, and a variable for time`)
}
const [noRandom, noNow, noDate] = [forbidden("Math.random()"), forbidden("Date.now()"), forbidden("new Date()")]
const DateWithoutClock = new Proxy(Date, {
  apply: noDate,
  construct: (target, args) => args.length === 0 ? noDate() : Reflect.construct(target, args) as object,
  get: (target, name) => name === "now" ? noNow : Reflect.get(target, name) as unknown
})

/** Calls a function while `Math.random` and the clock of `Date` throw. */
export const withoutChance = <R>(call: () => R): R => {
  const { random } = Math
  const { Date } = globalThis
  Math.random = noRandom
  globalThis.Date = DateWithoutClock
  try {
    return call()
  } finally {
    Math.random = random
    globalThis.Date = Date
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
 * Wraps a proxy's `get` so that it reports a reader outside strict mode, where a write to a frozen object fails
 * silently. Only a function that is itself outside strict mode can see such a caller, hence `new Function`.
 */
export const reportingSloppy = new Function(
  "get",
  "report",
  "return function probe(target, name) { if (probe.caller) report(); return get(target, name) }"
) as (get: Getter, report: () => void) => Getter
