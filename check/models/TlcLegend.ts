/** Decodes the numbers that TLC prints in place of values (`Numbered` in spec/Memo.tla). */
import type { StateTexts } from "../tools/tlc/Dot.ts"
import { elements, fields } from "../tools/tlc/Slices.ts"

export class Legend {
  readonly #values = new Map<string, string>()
  readonly #variables: ReadonlyArray<string>

  /** `variables`: those of the view, in its order. */
  constructor(variables: ReadonlyArray<string>) {
    this.#variables = variables
  }

  /** A line of TLC's output: it may say what a number stands for, as `#12 value`. */
  line(line: string): void {
    if (!line.startsWith("#")) return
    const space = line.indexOf(" ")
    this.#values.set(line.slice(1, space), line.slice(space + 1))
  }

  /** The texts of the variables' values. (TLC shows the right order, under the names of another.) */
  texts(shown: StateTexts): StateTexts {
    const texts = Object.values(shown)
    return Object.fromEntries(this.#variables.map((variable, n) => [variable, this.#text(texts[n]!)]))
  }

  #text(shown: string): string {
    if (shown.startsWith("{")) return `{${elements(shown).map((number) => this.#value(number)).join(", ")}}`
    if (shown.startsWith("[")) return `[${fields(shown).map(([name, number]) => `${name} |-> ${this.#value(number)}`).join(", ")}]`
    return this.#value(shown)
  }

  #value(number: string): string {
    const value = this.#values.get(number)
    if (value === undefined) throw new Error(`TLC hasn't said what #${number} stands for`)
    return value
  }
}
