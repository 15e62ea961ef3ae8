/** Models with a single global state, such as shared memory, a database, or a step-by-step procedure. */
import { kinds, wrongField } from "../support/fields.ts"
import { changedInPlace, silent } from "./Model.ts"
import type { Model } from "./Model.ts"
import { refuse, refuseAsync } from "./validate.ts"

export interface States<State> {
  readonly name: string
  readonly first: State
  /** What may happen, by name: the states that it can lead to; none when it can't happen now. */
  readonly steps: Readonly<Record<string, (state: State) => ReadonlyArray<State>>>
  /** What holds in every state, by name. */
  readonly always: Readonly<Record<string, (state: State) => boolean>>
  /** What holds in some state, by name: a model that never gets there shows nothing. */
  readonly sometimes?: Readonly<Record<string, (state: State) => boolean>>
}

const { any, record, string } = kinds
const fields = { name: string, first: any, steps: record, always: record, sometimes: record }

/** A deep copy of a plain value that is not frozen. */
const thawed = <T>(value: T): T => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return Array.from(value, thawed) as T
  const copy = { ...value }
  for (const key in copy) copy[key] = thawed(copy[key])
  return copy
}

/** Whether a copy by `thawed` still equals its original. */
const isIntact = (copy: unknown, original: unknown): boolean => {
  if (typeof original !== "object" || original === null) return copy === original
  if (typeof copy !== "object" || copy === null || Array.isArray(copy) !== Array.isArray(original)) return false
  if (Array.isArray(original)) {
    const items = copy as ReadonlyArray<unknown>
    return items.length === original.length && original.every((item, k) => isIntact(items[k], item))
  }
  const keys = Object.keys(original) as Array<keyof object>
  return Object.keys(copy).length === keys.length && keys.every((key) => isIntact(copy[key], original[key]))
}

/** Runs a step on a copy of the state. Freezing does not suffice: outside strict mode, a write fails silently. */
const successors = <State>(step: States<State>["steps"][string], state: State): ReadonlyArray<State> => {
  const copy = thawed(state)
  const next = step(copy)
  if (!isIntact(copy, state)) throw new TypeError(`the step changed its argument: ${changedInPlace}`)
  return next
}

/** A model for `explore` with one actor, which holds the state, and no messages. */
export const modelOfStates = <State>(states: States<State>): Model<State, never, null> => {
  refuse(wrongField("modelOfStates", "field", states, fields))
  const { always, first, name, sometimes = {}, steps } = states
  for (const [key, holds] of [...Object.entries(always), ...Object.entries(sometimes)]) refuseAsync(key, holds)
  const predicates = (of: States<State>["always"]) =>
    Object.entries(of).map(([name, holds]) => ({
      name,
      reads: "actors" as const,
      holds: ([state]: ReadonlyArray<State>) => holds(state!)
    }))
  return {
    name,
    actors: [name],
    root: { actors: [first], messages: [], left: {}, ghost: null },
    actions: Object.entries(steps).map(([name, next]) => ({
      name,
      outcomes: (state: State) => successors(next, state).map((actor) => ({ actor, sends: [] }))
    })),
    ...silent,
    properties: predicates(always),
    mustReach: predicates(sometimes)
  }
}
