/** The actions of a twin: each with the domains of its arguments, its TLA+ text, and a body that is left to write. */
import type { ActionDefinition } from "../spec/index.ts"
import { pairsOf } from "../values/index.ts"
import { keyText } from "./inferType.ts"
import type { Type } from "./inferType.ts"
import { commentLines, identifier, listLines } from "./layout.ts"
import type { Call } from "./sample.ts"
import type { Types } from "./Types.ts"

export const definitionLines = ({ place, text }: ActionDefinition): ReadonlyArray<string> =>
  commentLines(`${place}\n${text}`)

/** `each` has types for so many arguments. */
const mostArguments = 4
const mostListed = 100

export class Actions {
  /** The declarations of the constant domains that the actions share. */
  readonly declarations: Array<string> = []
  usesEach = false
  readonly #constants = new Map<string, string>()
  readonly #variables: ReadonlyMap<string, Type>
  readonly #types: Types
  readonly #taken: Set<string>

  constructor(variables: ReadonlyMap<string, Type>, types: Types, taken: Set<string>) {
    this.#variables = variables
    this.#types = types
    this.#taken = taken
  }

  lines(name: string, calls: ReadonlyArray<Call>, definition: ActionDefinition | undefined): ReadonlyArray<string> {
    const locals = new Set<string>()
    const parameters = calls[0]!.args.map((_, k) => identifier(definition?.parameters[k] ?? `arg${k + 1}`, locals))
    const alike = calls.filter(({ args }) => args.length === parameters.length)
    const domains = parameters.map((parameter, k) => this.#fromState(alike, k) ?? this.#constant(parameter, alike, k))
    const list = ["s", ...parameters].join(", ")
    const step = `(${list}) => todo(${list})`
    const isTyped = domains.length <= mostArguments
    this.usesEach ||= domains.length > 0 && isTyped
    const action = domains.length === 0 ? step
      : isTyped ? `each(${domains.join(", ")}, ${step})`
      : `{ domains: [${domains.join(", ")}], step: ${step} }`
    return [
      ...definition === undefined ? [] : definitionLines(definition),
      `${keyText(name)}: ${action},`
    ]
  }

  /** A variable that holds the argument in every call, as messages in flight do. Only for records and tuples. */
  #fromState(calls: ReadonlyArray<Call>, k: number): string | undefined {
    if (calls.some(({ args }) => typeof args[k] !== "object" || args[k] === null)) return undefined
    for (const [variable, { text }] of this.#variables) {
      const holdsAll = (has: (value: object, arg: unknown) => boolean) =>
        calls.every(({ args, from }) => has(from[variable] as object, args[k]))
      const read = `(s: State) => s${keyText(variable) === variable ? `.${variable}` : `["${variable}"]`}`
      if (/^Readonly(Set|Array)<.*>$/.test(text)) {
        if (holdsAll((value, arg) => value instanceof Set ? value.has(arg) : Object.values(value).includes(arg))) {
          return read
        }
      } else if (/^ReadonlyMap<.*>$/.test(text)) {
        if (holdsAll((value, arg) => pairsOf(value).some(([key]) => key === arg))) return `${read}.keys()`
      }
    }
    return undefined
  }

  #constant(parameter: string, calls: ReadonlyArray<Call>, k: number): string {
    const values = [...new Set(calls.map(({ args }) => args[k]))]
    const type = this.#types.of(parameter, values)
    const literals = values.map(type.literal).sort(new Intl.Collator("en", { numeric: true }).compare)
    const key = literals.join()
    let name = this.#constants.get(key)
    if (name === undefined) {
      this.#constants.set(key, name = identifier(`${parameter}Values`, this.#taken))
      this.declarations.push(
        ...literals.length > mostListed ? [`// TODO: these are ${mostListed} of the values. Compute all.`] : [],
        ...listLines(`const ${name}: ReadonlyArray<${type.text}> = [`, literals.slice(0, mostListed), "]")
      )
    }
    return name
  }
}
