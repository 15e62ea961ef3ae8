/**
 * Runs `apply` with clocks and random numbers that a trial controls. Two calls in one millisecond would otherwise hide
 * `Date.now()`, and a failure that depends on `Math.random()` would not replay.
 */
import { Chance } from "../simulation/rules/Chance.ts"

export interface Surroundings {
  /** What every clock shows, in milliseconds. */
  readonly time: number
  /** The first random number. Seeded numbers follow it, so that a loop that draws until it succeeds can end. */
  readonly random: number
}

/** Opposite extremes, so that a comparison with any threshold has both outcomes. */
export const usual: Surroundings = { time: 2 ** 42, random: 0 }
export const opposite: Surroundings = { time: 0, random: 1 - 2 ** -53 }

/** Replaces a property, and returns the function that puts it back. */
const replace = (owner: object, name: string, value: unknown): () => void => {
  const before = Object.getOwnPropertyDescriptor(owner, name)
  Reflect.defineProperty(owner, name, { value, configurable: true, writable: true })
  return () => before === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, before)
}

/** The globals are replaced only during the synchronous call. `used` collects the names of those that it reads. */
export const within = <A>({ random, time }: Surroundings, used: Set<string>, call: () => A): A => {
  let chance: Chance | undefined
  const read = (name: string, value: number): number => {
    used.add(name)
    return value
  }
  const draw = (): number => {
    if (chance !== undefined) return chance.between(0, 1)
    chance = new Chance(time)
    return read("Math.random()", random)
  }
  const date = new Proxy(Date, {
    construct: (target, given, newTarget) =>
      Reflect.construct(target, given.length === 0 ? [read("new Date()", time)] : given, newTarget) as object
  })
  const undo = [
    replace(Math, "random", draw),
    replace(Date, "now", () => read("Date.now()", time)),
    replace(performance, "now", () => read("performance.now()", time)),
    replace(globalThis, "Date", date)
  ]
  try {
    return call()
  } finally {
    for (const restore of undo) restore()
  }
}
