/** The types of one generated file. Long record types get aliases, which are named after their first use. */
import { inferType } from "./inferType.ts"
import type { Type } from "./inferType.ts"
import { identifier } from "./layout.ts"

const longestInline = 60

export class Types {
  readonly declarations: Array<string> = []
  readonly #aliases = new Map<string, string>()
  readonly #strings: ReadonlySet<string>
  readonly #taken: Set<string>

  constructor(strings: ReadonlySet<string>, taken: Set<string>) {
    this.#strings = strings
    this.#taken = taken
  }

  /** `owner` is the variable or the parameter that has these values. */
  of(owner: string, values: Iterable<unknown>): Type {
    return inferType(values, { strings: this.#strings, alias: (variants) => this.#alias(owner, variants) })
  }

  #alias(owner: string, variants: ReadonlyArray<string>): string {
    const text = variants.join(" | ")
    if (text.length <= longestInline) return text
    return this.#aliases.getOrInsertComputed(text, () => {
      const name = identifier(`${owner.charAt(0).toUpperCase()}${owner.slice(1)}Item`, this.#taken)
      if (variants.length === 1) this.declarations.push(`type ${name} = ${text}`)
      else this.declarations.push(`type ${name} =`, ...variants.map((variant) => `  | ${variant}`))
      return name
    })
  }
}
