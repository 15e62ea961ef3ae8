/** The part of a state that is compared: the module's variables without the hidden ones, in normal form. */
import { didYouMean } from "../../support/fields.ts"
import { Thrown } from "../twin/index.ts"
import type { Machine } from "../twin/index.ts"
import { apart } from "../values/apart.ts"
import { normal, numberOf, ProtocolError, valueOf } from "../values/index.ts"
import type { EqualOptions } from "./Comparison.ts"

export class Projection<S extends object> {
  readonly #module: string
  readonly #variables: ReadonlyArray<string>
  readonly #visible: ReadonlyArray<string>
  readonly #code: Machine<S>
  readonly #toSpec: ((state: S) => object) | undefined
  readonly #fromSpec: ((variables: object) => object) | undefined
  /** `ofState` for a twin with `toSpec`, which is then guarded and audited as the twin's own functions are. */
  readonly #measured: ((state: number) => number) | undefined
  readonly #ofCode: Array<number> = []
  readonly #ofSpec = new Map<number, number>()

  constructor(module: string, variables: ReadonlyArray<string>, code: Machine<S>, options: EqualOptions<S>) {
    const { fromSpec, hidden = [], toSpec } = options
    this.#module = module
    this.#variables = variables
    this.#code = code
    this.#toSpec = toSpec
    // The copy lets `toSpec` read a name that is no variable.
    this.#measured = toSpec && code.measure?.("toSpec", (state) => this.ofState(Object.freeze({ ...state })))
    this.#fromSpec = fromSpec
    if (fromSpec !== undefined && hidden.length > 0) throw new ProtocolError("fromSpec and hidden exclude each other")
    const unknown = hidden.find((name) => !variables.includes(name))
    if (unknown !== undefined) throw this.#noVariable("hidden names", unknown)
    this.#visible = variables.filter((name) => !hidden.includes(name))
    if (this.#visible.length === 0) {
      throw new ProtocolError(`hidden names every variable of ${module}: nothing is left to compare`)
    }
  }

  ofSpec(state: number): number {
    if (this.#fromSpec === undefined && this.#visible.length === this.#variables.length) return state
    let projected = this.#ofSpec.get(state)
    if (projected === undefined) {
      // A deep copy in the user's `fromSpec` must not find that equal values are one object.
      const isUsers = this.#fromSpec !== undefined && this.#code.measure !== undefined
      const variables = (isUsers ? apart(valueOf(state)) : valueOf(state)) as object
      projected = this.#numberOf(this.#fromSpec === undefined ? variables : decoded(this.#fromSpec, variables))
      this.#ofSpec.set(state, projected)
    }
    return projected
  }

  ofCode(state: number): number {
    try {
      return this.#ofCode[state] ??= this.#measured?.(state) ?? this.ofState(this.#code.state(state))
    } catch (cause) {
      if (cause instanceof ProtocolError || this.#toSpec === undefined) throw cause
      if (this.#measured !== undefined && !(cause instanceof Thrown)) throw cause
      throw new ProtocolError(`toSpec throws: ${cause instanceof Error ? cause.message : String(cause)}`)
    }
  }

  ofState(state: S): number {
    const record = this.#toSpec === undefined ? state : this.#toSpec(state)
    if (this.#fromSpec === undefined) this.#checkVariables(record)
    return this.#numberOf(record)
  }

  #numberOf(record: object): number {
    if (this.#fromSpec !== undefined) return normal(numberOf(record))
    const projected: Record<string, unknown> = {}
    for (const name of this.#visible) {
      projected[name] = valueOf(normal(numberOf((record as Record<string, unknown>)[name])))
    }
    return numberOf(projected)
  }

  #checkVariables(record: unknown): void {
    const source = this.#toSpec === undefined ? "the twin's state" : "the result of toSpec"
    if (typeof record !== "object" || record === null) throw new ProtocolError(`${source} is not a record of variables`)
    for (const name in record) {
      if (this.#visible.includes(name)) continue
      if (!this.#variables.includes(name)) throw this.#noVariable(`${source} has`, name)
      throw new ProtocolError(`${name} is hidden, but ${source} has it: remove it from one of the two`)
    }
    for (const name of this.#visible) {
      if ((record as Record<string, unknown>)[name] !== undefined) continue
      throw new ProtocolError(`${source} lacks the variable ${name} of ${this.#module}: add it, or list it in hidden`)
    }
  }

  #noVariable(subject: string, name: string): ProtocolError {
    const hint = didYouMean(name, this.#variables) || ` (its variables: ${this.#variables.join(", ")})`
    return new ProtocolError(`${subject} ${name}, which is not a variable of ${this.#module}${hint}`)
  }
}

const decoded = (fromSpec: (variables: object) => object, variables: object): object => {
  try {
    return fromSpec(variables)
  } catch (cause) {
    throw new ProtocolError(`fromSpec throws: ${cause instanceof Error ? cause.message : String(cause)}`, { cause })
  }
}
