/** Calls a function of the user on plain objects, as a program in Node would. The twin's guards must be installed. */
import { ProtocolError, show } from "../values/index.ts"
import { refusals, refuse } from "../values/refusal.ts"
import { FailedCall } from "./callsOf.ts"
import { running } from "./lookups.ts"
import type { Lookups } from "./lookups.ts"
import { isOutOfMemory, placeOf, Thrown } from "./Machine.ts"
import { changedInPlace, isRefusedWrite } from "./mutation.ts"
import { labelOf } from "./State.ts"
import type { State } from "./State.ts"

/** Names that the language and common libraries probe on any object, such as `$$typeof`. */
const isProbed = (name: string): boolean => /^(toJSON|then|length|[$@_]{2}.*)$/.test(name)

const withCheckedNames = <S extends object>({ object, variables }: State<S>): S =>
  new Proxy(object, {
    get: (target, name) =>
      name in target || typeof name === "symbol" || isProbed(name)
        ? target[name as keyof S]
        : refuse(variables.unknown(name))
  })

export const impure = (name: string): ProtocolError =>
  new ProtocolError(
    `${name} is not pure: two calls on the same state differ; keep everything that changes in a variable of the state`
  )

/** Adds the function's name. `cause` is an error that was thrown inside the function, and so knows the line. */
export const refusalIn = (name: string, { message }: Error, cause: unknown): ProtocolError => {
  const place = placeOf(cause)
  return new ProtocolError(`${place === undefined ? "" : `${place}: `}${name}: ${message}`, { cause })
}

/** Describes what a function of the user returned. The rejection of a promise is dropped: the promise is the error. */
export const describeResult = (result: unknown): string => {
  if (result instanceof Promise) {
    result.catch(() => {})
    return "a promise (the function must not be async)"
  }
  if (typeof result === "function") return "a function"
  if (typeof result !== "object" || result === null) return show(result)
  return Symbol.iterator in result && "next" in result ? "an iterator" : `an instance of ${result.constructor?.name}`
}

export abstract class UserFunction<S extends object, R> {
  readonly name: string
  /** The function's name in error messages. */
  readonly title: string
  /** A lookup because of which plain Node lacks a step or a violation that the search has. */
  assumedLookup: string | undefined
  protected readonly lookups: Lookups
  /** The function may read a name that is no variable. */
  private readonly mayMisspell: boolean

  constructor(name: string, title: string, mayMisspell: boolean, lookups: Lookups) {
    this.name = name
    this.title = title
    this.mayMisspell = mayMisspell
    this.lookups = lookups
  }

  /** The result in a state, or of the step to `to`. Throws a `Thrown` or a `ProtocolError`. */
  at(from: State<S>, to?: State<S>): R {
    const { lookups } = this
    lookups.from = from
    lookups.to = to
    lookups.miss = undefined
    let result = this.attempt(from, from.object, to?.object, false)
    if (lookups.miss !== undefined) result = this.despite(lookups.miss, result, from, to)
    // The result on a proxy does not count: `structuredClone`, for example, refuses one.
    if (this.mayMisspell && !lookups.isOnCopy && !this.isRepeat) {
      this.attempt(undefined, withCheckedNames(from), to && withCheckedNames(to), true)
    }
    if (result instanceof Thrown) throw result
    return result
  }

  /** Whether the call has been made before, with a check of its names. */
  protected get isRepeat(): boolean {
    return false
  }

  /** A hash of all that a search can learn from the function in a state with these steps. */
  abstract digestAt(from: State<S>, steps: ReadonlyArray<State<S>>): number

  /** Without `from`, the result is not needed. */
  protected abstract invoke(from: State<S> | undefined, state: S, after: S | undefined): R

  /** The result of a call in which a lookup has missed, or undefined if no result is safe. */
  protected abstract reconciled(inNode: R, byValue: R, miss: string, from: State<S>): R | undefined

  private despite(miss: string, inNode: R | Thrown, from: State<S>, to: State<S> | undefined): R | Thrown {
    const byValue = this.attempt(from, from.object, to?.object, true)
    if (inNode instanceof Thrown && byValue instanceof Thrown) return inNode
    const result = inNode instanceof Thrown || byValue instanceof Thrown
      ? undefined
      : this.reconciled(inNode, byValue, miss, from)
    if (result !== undefined) return result
    throw new ProtocolError(
      `${this.title}: in Node, ${miss} compares by identity and misses an equal value, which changes the result: `
        + "pass the record through same() where it is added and where it is looked up, or compare its fields"
    )
  }

  private attempt(from: State<S> | undefined, state: S, after: S | undefined, isByValue: boolean): R | Thrown {
    this.lookups.isByValue = isByValue
    running.lookups = this.lookups
    refusals.first = undefined
    let failure: unknown
    try {
      const result = this.invoke(from, state, after)
      running.lookups = undefined
      if (refusals.first === undefined) return result
    } catch (error) {
      running.lookups = undefined
      failure = error
    }
    return this.thrown(refusals.first ?? failure)
  }

  private thrown(failure: unknown): Thrown {
    const { call, error } = failure instanceof FailedCall ? failure : { call: undefined, error: failure }
    if (error instanceof ProtocolError) throw refusalIn(this.title, error, error)
    if (isRefusedWrite(error)) throw refusalIn(this.title, changedInPlace("a value"), error)
    if (isOutOfMemory(error)) throw error
    return new Thrown(labelOf(call), error)
  }
}
