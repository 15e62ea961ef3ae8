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

/** A kind of variable that holds arguments: its type, whether a value holds one, and the expression for all. */
interface Holder {
  readonly type: RegExp
  readonly has: (value: object, arg: unknown) => boolean
  readonly elements: (variable: string) => string
}

const contains: Holder["has"] = (value, arg) =>
  value instanceof Set ? value.has(arg) : Object.values(value).includes(arg)

const holders: ReadonlyArray<Holder> = [
  { type: /^Readonly(Set|Array)<.*>$/, has: contains, elements: (variable) => variable },
  {
    type: /^ReadonlyMap<.*>$/,
    has: (value, arg) => pairsOf(value).some(([key]) => key === arg),
    elements: (variable) => `${variable}.keys()`
  },
  {
    type: /^(Record<\w+, |ReadonlyArray<)Readonly(Set|Array)<.*>>$/,
    has: (value, arg) => Object.values(value).some((part) => contains(part, arg)),
    elements: (variable) => `new Set(Object.values(${variable}).flatMap((part) => [...part]))`
  }
]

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
    const action = domains.length === 0
      ? step
      : isTyped
      ? `each(${domains.join(", ")}, ${step})`
      : `{ domains: [${domains.join(", ")}], step: ${step} }`
    return [
      ...definition === undefined ? [] : definitionLines(definition),
      `${keyText(name)}: ${action},`
    ]
  }

  /** A variable that holds the argument in every call, as a network or all inboxes do. Only for records and tuples. */
  #fromState(calls: ReadonlyArray<Call>, k: number): string | undefined {
    if (calls.some(({ args }) => typeof args[k] !== "object" || args[k] === null)) return undefined
    for (const [variable, { text }] of this.#variables) {
      const holdsAll = (has: Holder["has"]) => calls.every(({ args, from }) => has(from[variable] as object, args[k]))
      const read = `s${keyText(variable) === variable ? `.${variable}` : `["${variable}"]`}`
      const holder = holders.find(({ has, type }) => type.test(text) && holdsAll(has))
      if (holder !== undefined) return `(s: State) => ${holder.elements(read)}`
    }
    return undefined
  }

  #constant(parameter: string, calls: ReadonlyArray<Call>, k: number): string {
    const values = [...new Set(calls.map(({ args }) => args[k]))]
    const type = this.#types.of(parameter, values)
    const literals = values.map(type.literal).sort(new Intl.Collator("en", { numeric: true }).compare)
    return this.#constants.getOrInsertComputed(literals.join(), () => {
      const name = identifier(`${parameter}Values`, this.#taken)
      this.declarations.push(
        ...literals.length > mostListed ? [`// TODO: these are ${mostListed} of the values. Compute all.`] : [],
        ...listLines(`const ${name}: ReadonlyArray<${type.text}> = [`, literals.slice(0, mostListed), "]")
      )
      return name
    })
  }
}
