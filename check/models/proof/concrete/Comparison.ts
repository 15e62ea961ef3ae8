/**
 * Compares one call of a helper with its twin. Where the twin has a value, the function must return it. Where
 * the twin has none, the function must throw: the proof would take its result for some value of the right type, which
 * `undefined`, NaN or a malformed log is not.
 */
import type { Server, Settings } from "../../../../src/raft/index.ts"
import type { Helper, Kind } from "../code/trusted.ts"
import { parseExpression } from "../tla/index.ts"
import type { Modules, Node } from "../tla/index.ts"
import { Evaluator } from "./Evaluator.ts"
import {
  configurationValue,
  entryValue,
  idsValue,
  logValue,
  namedValue,
  serverValue,
  settingsConstants
} from "./fromCode.ts"
import { frozen } from "./Samples.ts"
import type { Code } from "./Samples.ts"
import { twins } from "./twins.ts"
import { Atom, equal, EvaluationError, isRecord, isSequence, setOf, show, tableOf } from "./values.ts"
import type { RecordValue, Value } from "./values.ts"

/** `thrown`: the function has thrown where it may. */
export type Outcome = "equal" | "thrown" | { readonly mismatch: string }

/** `undefined` or NaN in the place of an index. */
class NoNumber extends Atom {
  readonly #text: string

  constructor(text: string) {
    super()
    this.#text = text
  }

  text(): string {
    return this.#text
  }
}

/** An argument of each kind as a value of the specification. */
const values: Readonly<Record<Kind, (argument: never) => Value>> = {
  "log": logValue,
  "index": (k: number) => Number.isInteger(k) ? k : new NoNumber(String(k)),
  "entry": entryValue,
  "entries": (entries: ReadonlyArray<never>) => entries.map(entryValue),
  "server": serverValue,
  "id": (id) => id,
  "ids": idsValue,
  "ids with duplicates": setOf,
  "groups": (groups: ReadonlyArray<never>) => groups.map(idsValue),
  "configuration": configurationValue,
  "named": (named) => ({ configuration: namedValue(named) }),
  "places": (places) => places ? tableOf(places) : null,
  "settings": (settings: Settings) => ({ ...settings })
}

export const reasonOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

export class Comparison {
  readonly #code: Code
  readonly #spec: Evaluator
  readonly #expressions = new Map<string, Node>()
  /** The settings of the server in the current call. The specification has them as a constant. */
  #settings: Settings | undefined

  constructor(code: Code, modules: Modules) {
    this.#code = code
    this.#spec = new Evaluator(modules, settingsConstants(() => this.#settings!))
  }

  of({ name, parameters, twin }: Helper, args: ReadonlyArray<unknown>): Outcome {
    const input = Object.fromEntries(
      Object.entries(parameters).map(([parameter, kind], n) => [parameter, values[kind](args[n] as never)])
    )
    this.#settings = (args[Object.values(parameters).indexOf("server")] as Server | undefined)?.settings
    const difference = this.#difference(name, frozen(args), this.#wanted(twin, input))
    if (typeof difference === "string") return difference
    return {
      mismatch: [
        `${name}(${Object.keys(input).join(", ")}) differs from its TLA+ counterpart: ${difference.mismatch}`,
        ...Object.entries(input).map(([parameter, value]) => `  ${parameter} = ${show(value)}`),
        ...this.#settings === undefined ? [] : [`  Settings = ${show({ ...this.#settings })}`]
      ].join("\n")
    }
  }

  /** `undefined`: the twin has no value. */
  #wanted(twin: string, input: RecordValue): Value | undefined {
    if (Object.values(input).some((value) => value instanceof NoNumber)) return undefined
    if (!this.#expressions.has(twin)) this.#expressions.set(twin, parseExpression(twin))
    try {
      return this.#spec.value(this.#expressions.get(twin)!, input)
    } catch (error) {
      if (error instanceof EvaluationError) return undefined
      throw error
    }
  }

  #difference(name: string, args: ReadonlyArray<unknown>, wanted: Value | undefined): Outcome {
    const twin = twins[name]!
    let result: unknown
    try {
      result = (this.#code[name as keyof Code] as (...args: ReadonlyArray<unknown>) => unknown)(...args)
    } catch (error) {
      return wanted === undefined || twin.mayThrow?.(args) === true ? "thrown" : { mismatch: reasonOf(error) }
    }
    if (wanted === undefined) return { mismatch: "the function returns, where its counterpart has no value" }
    try {
      const found = twin.value(result, this.#code, args)
      return equal(found, wanted) ? "equal" : { mismatch: firstDifference("result", found, wanted) }
    } catch (error) {
      return { mismatch: reasonOf(error) }
    }
  }
}

/** The innermost part at which two unequal values differ. */
const firstDifference = (path: string, found: Value, wanted: Value): string => {
  if (isRecord(found) && isRecord(wanted)) {
    const name = Object.keys(wanted).find((key) => found[key] !== undefined && !equal(found[key], wanted[key]!))
    if (name !== undefined) return firstDifference(`${path}.${name}`, found[name]!, wanted[name]!)
  }
  if (isSequence(found) && isSequence(wanted)) {
    if (found.length !== wanted.length) return firstDifference(`Len(${path})`, found.length, wanted.length)
    const n = found.findIndex((x, at) => !equal(x, wanted[at]!))
    return firstDifference(`${path}[${n + 1}]`, found[n]!, wanted[n]!)
  }
  return `${path} is ${show(found)}, expected ${show(wanted)}`
}
