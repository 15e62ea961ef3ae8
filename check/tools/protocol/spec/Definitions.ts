// The top-level definitions of the modules that TLC reads, and what each one mentions. Definitions of one name in
// several modules count as one, so a name may seem to be used when it is not, but never the reverse.
import { tokensOfModule } from "./tokens.ts"
import type { Token } from "./tokens.ts"

/** The name of the text that belongs to no definition, such as assumptions. That text always counts as used. */
const unnamed = ""
const Statement = /^(?:ASSUME|ASSUMPTION|INSTANCE)$/
const Unevaluated = /^(?:THEOREM|LEMMA|COROLLARY|PROPOSITION|AXIOM|CONSTANTS?|VARIABLES?|RECURSIVE|LOCAL|-{4,}|={4,})$/

/** The position of the name that the `==` at `equals` defines. */
function headOf(tokens: ReadonlyArray<Token>, equals: number): number {
  let k = equals - 1
  for (let depth = 0; k > 0 && (depth > 0 || /^[)\]]$/.test(tokens[k]!.text)); k--) {
    depth += /^[)\]]$/.test(tokens[k]!.text) ? 1 : /^[([]$/.test(tokens[k]!.text) ? -1 : 0
  }
  return k
}

export class Definitions {
  readonly #bodies = new Map<string, Array<ReadonlyArray<string>>>()

  constructor(modules: Iterable<string>) {
    for (const module of modules) this.#read(tokensOfModule(module))
  }

  has(name: string): boolean {
    return this.#bodies.has(name)
  }

  /** The tokens after `==`, for each module that defines the name. */
  bodies(name: string): ReadonlyArray<ReadonlyArray<string>> {
    return this.#bodies.get(name) ?? []
  }

  /** These words, and every word of the definitions that they reach. */
  reachedFrom(words: Iterable<string>): ReadonlySet<string> {
    const reached = new Set(words)
    for (const word of reached) {
      for (const mentioned of this.bodies(word).flat()) reached.add(mentioned)
    }
    return reached
  }

  /** The words that TLC may evaluate with a configuration that has these words. */
  usedBy(words: Iterable<string>): ReadonlySet<string> {
    return this.reachedFrom([unnamed, ...words])
  }

  #begin(name: string): Array<string> {
    const body: Array<string> = []
    this.#bodies.set(name, [...this.bodies(name), body])
    return body
  }

  #read(tokens: ReadonlyArray<Token>): void {
    let body: Array<string> = []
    let lets = 0
    for (const [k, { text }] of tokens.entries()) {
      if (lets === 0 && text === "==") {
        const head = headOf(tokens, k)
        const before = tokens[head - 1]?.text ?? ""
        // An infix operator is used without a word, and a named assumption without any mention.
        const isInfix = /^(?:\\\w+|[^\w"'\])}])$/.test(before) || !/^\w/.test(tokens[head]!.text)
        body.length = Math.max(0, body.length - (k - head))
        body = this.#begin(isInfix || Statement.test(before) ? unnamed : tokens[head]!.text)
      } else if (lets === 0 && Unevaluated.test(text)) body = []
      else if (lets === 0 && Statement.test(text) && tokens[k - 1]?.text !== "==") body = this.#begin(unnamed)
      else body.push(text)
      if (text === "LET") lets++
      else if (text === "IN") lets = Math.max(0, lets - 1)
    }
  }
}
