// Most states are one array or one object of numbers and strings. Their copy needs none of `StateCopy`'s bookkeeping.
import type { Copy } from "./StateCopy.ts"

type Fields = Readonly<Record<string, unknown>>

const isScalar = (value: unknown): boolean => typeof value !== "object" || value === null

export class FlatCopy<State> implements Copy<State> {
  readonly original: State
  readonly state: State
  readonly hasInstances = false
  readonly hasOwnDates = false
  readonly repeatsDate = false
  /** `undefined` for an array. */
  readonly #keys: ReadonlyArray<string> | undefined
  readonly #values: ReadonlyArray<unknown>

  /** `undefined` if the state is not flat. */
  static of<State extends object>(state: State): FlatCopy<State> | undefined {
    const isArray = Array.isArray(state)
    if (Object.getPrototypeOf(state) !== (isArray ? Array.prototype : Object.prototype)) return undefined
    const values: ReadonlyArray<unknown> = isArray ? state : Object.values(state)
    if (!values.every(isScalar)) return undefined
    return isArray
      ? new FlatCopy<State>(state, state.slice() as State, values)
      : new FlatCopy(state, { ...state }, values, Object.keys(state))
  }

  private constructor(original: State, state: State, values: ReadonlyArray<unknown>, keys?: ReadonlyArray<string>) {
    this.original = original
    this.state = state
    this.#values = values
    this.#keys = keys
  }

  get objects(): ReadonlyArray<object> {
    return [this.state as object]
  }

  isChanged(): boolean {
    const keys = this.#keys
    const values = this.#values
    let count = 0
    if (keys === undefined) {
      const items = this.state as ReadonlyArray<unknown>
      for (; count < items.length; count++) if (!Object.is(items[count], values[count])) return true
    } else {
      const fields = this.state as Fields
      for (const key in fields) if (key !== keys[count] || !Object.is(fields[key], values[count++])) return true
    }
    return count !== values.length
  }
}
