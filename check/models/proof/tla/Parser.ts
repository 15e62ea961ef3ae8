/** Parses the subset of TLA+ in which the rules and their proof are written. All other syntax is refused. */
import type { Binder, Change, Definition, Expression, Node } from "./Node.ts"
import { conflicts, infix, isName, prefix } from "./operators.ts"
import { tokensOf } from "./tokens.ts"
import type { Token } from "./tokens.ts"
import { refuse } from "./Untranslatable.ts"
import type { Place } from "./Untranslatable.ts"

class Parser {
  readonly #tokens: readonly Token[]
  readonly #file: string
  #at = 0
  /** The column of the innermost bulleted list. A token at or before that column ends the item. */
  #fence = -1

  constructor(tokens: readonly Token[], file: string) {
    this.#tokens = tokens
    this.#file = file
  }

  /** Returns the result if all tokens are consumed. */
  complete<T>(result: T): T {
    return this.#at < this.#tokens.length ? this.#unexpected() : result
  }

  definition(): Definition {
    const isInfix = infix.has(this.#peek(1))
    const first = this.#name()
    const name = isInfix ? this.#next() : first
    const params = isInfix ? [first, this.#name()] : this.#eat("(") ? this.#closed(this.#parameters(), ")") : []
    this.#distinct(params)
    this.#need("==")
    return { name, params, body: this.expression() }
  }

  /** An expression whose infix operators have a precedence greater than `above`. */
  expression(above = 0): Node {
    let previous = this.#bullet()
    let node = previous === undefined ? { ...this.#place(), ...this.#primary() } : this.#bulletedList()
    for (;;) {
      const op = this.#peek()
      const place = this.#place()
      const precedence = infix.get(op) ?? 0
      if (this.#eat(".")) node = { ...place, t: "field", of: node, name: this.#name() }
      else if (this.#eat("[")) node = { ...place, t: "apply", of: node, args: this.#expressions("]") }
      else if (this.#eat("'")) node = { ...place, t: "call", name: op, args: [node] }
      else if (precedence <= above) return node
      else {
        if (previous !== undefined && conflicts(previous, op)) refuse(`${previous} and ${op} need parentheses`, place)
        previous = this.#next()
        node = { ...place, t: "call", name: op, args: [node, this.expression(precedence)] }
      }
    }
  }

  /** The next token, if it can be a bullet. For TLC, `\land` and `\lor` are only infix operators. */
  #bullet(): string | undefined {
    const text = this.#peek()
    return (text === "/\\" || text === "\\/") && this.#tokens[this.#at]!.spelling === text ? text : undefined
  }

  #bulletedList(): Node {
    const { text, column } = this.#tokens[this.#at]!
    const outer = this.#fence
    const item = (): Node => {
      this.#at++
      this.#fence = column
      const node = this.expression()
      this.#fence = outer
      return node
    }
    let node = item()
    while (this.#bullet() === text && this.#tokens[this.#at]!.column === column) {
      node = { ...this.#place(), t: "call", name: text, args: [node, item()] }
    }
    return node
  }

  #primary(): Expression {
    const text = this.#peek()
    if (isName(text)) return { t: "call", name: this.#next(), args: this.#eat("(") ? this.#expressions(")") : [] }
    if (/^\d{1,15}$/.test(text)) return { t: "number", value: Number(this.#next()) }
    if (text.startsWith('"')) return { t: "string", value: this.#next().slice(1, -1) }
    if (prefix.has(text)) {
      this.#next()
      return { t: "call", name: text === "-" ? "-." : text, args: [this.expression(prefix.get(text))] }
    }
    if (text === "\\A" || text === "\\E" || text === "CHOOSE") {
      this.#next()
      return { t: text, bound: this.#closed(this.#binders(), ":"), body: this.expression() }
    }
    if (this.#eat("(")) return this.#closed(this.expression(), ")")
    if (this.#eat("{")) return this.#closed(this.#inBraces(), "}")
    if (this.#eat("[")) return this.#closed(this.#inBrackets(), "]")
    if (this.#eat("<<")) return { t: "tuple", items: this.#eat(">>") ? [] : this.#expressions(">>") }
    if (this.#eat("@")) return { t: "call", name: "@", args: [] }
    if (this.#eat("CASE")) return this.#arms()
    if (this.#eat("IF")) {
      const c = this.#closed(this.expression(), "THEN")
      return { t: "if", c, a: this.#closed(this.expression(), "ELSE"), b: this.expression() }
    }
    if (this.#eat("LAMBDA")) {
      return { t: "lambda", params: this.#closed(this.#distinct(this.#names()), ":"), body: this.expression() }
    }
    this.#need("LET")
    const definitions = [this.definition()]
    while (!this.#eat("IN")) definitions.push(this.definition())
    this.#distinct(definitions.map(({ name }) => name))
    return { t: "let", definitions, body: this.expression() }
  }

  #arms(): Node {
    const place = this.#place()
    const c = this.#closed(this.expression(), "->")
    const a = this.expression()
    return { ...place, t: "if", c, a, b: this.#remainingArms(place) }
  }

  #remainingArms(place: Place): Node {
    if (!this.#eat("[]")) return { ...place, t: "call", name: "no case applies", args: [] }
    if (!this.#eat("OTHER")) return this.#arms()
    this.#need("->")
    return this.expression()
  }

  #inBraces(): Expression {
    if (this.#peek() === "}") return { t: "set", items: [] }
    if (this.#beginsBinder()) return { t: "filter", bound: this.#closed(this.#binders(), ":"), body: this.expression() }
    if (this.#beginsPairBinder()) return this.#pairFilter()
    const items = this.#list(() => this.expression())
    if (items.length === 1 && this.#eat(":")) return { t: "map", bound: this.#binders(), body: items[0]! }
    return { t: "set", items }
  }

  #beginsPairBinder(): boolean {
    return this.#peek() === "<<" && isName(this.#peek(1)) && this.#peek(2) === "," && isName(this.#peek(3))
      && this.#peek(4) === ">>" && this.#peek(5) === "\\in"
  }

  /** `{<<a, b>> \in S : P}` is read as `{pair \in S : LET a == pair[1] b == pair[2] IN P}`. */
  #pairFilter(): Expression {
    const place = this.#place()
    this.#need("<<")
    const names = this.#closed(this.#distinct(this.#names()), ">>")
    this.#need("\\in")
    const pair = { name: `<<${names.join(", ")}>>`, set: this.#closed(this.expression(), ":") }
    const of: Node = { ...place, t: "call", name: pair.name, args: [] }
    const definitions = names.map((name, n): Definition => ({
      name,
      params: [],
      body: { ...place, t: "apply", of, args: [{ ...place, t: "number", value: n + 1 }] }
    }))
    return { t: "filter", bound: [pair], body: { ...place, t: "let", definitions, body: this.expression() } }
  }

  #inBrackets(): Expression {
    if (this.#peek(1) === "|->") {
      const fields = this.#list(() => [this.#closed(this.#name(), "|->"), this.expression()] as const)
      this.#distinct(fields.map(([name]) => name))
      return { t: "record", fields }
    }
    if (this.#beginsBinder() || this.#peek(1) === ",") {
      return { t: "function", bound: this.#closed(this.#binders(), "|->"), body: this.expression() }
    }
    return { t: "except", of: this.#closed(this.expression(), "EXCEPT"), changes: this.#list(() => this.#change()) }
  }

  #change(): Change {
    this.#need("!")
    const path: Array<string | Node[]> = []
    do path.push(this.#eat("[") ? this.#expressions("]") : this.#eat(".") ? this.#name() : this.#unexpected())
    while (!this.#eat("="))
    return { path, value: this.expression() }
  }

  #beginsBinder(): boolean {
    return isName(this.#peek()) && this.#peek(1) === "\\in"
  }

  #binders(): Binder[] {
    const binders = this.#list(() => {
      const names = this.#closed(this.#names(), "\\in")
      const set = this.expression()
      return names.map((name) => ({ name, set }))
    }).flat()
    this.#distinct(binders.map(({ name }) => name))
    return binders
  }

  /** A parameter is a name, or an operator such as `P(_, _)`. */
  #parameters(): string[] {
    return this.#list(() => {
      const name = this.#name()
      if (this.#eat("(")) this.#closed(this.#list(() => this.#need("_")), ")")
      return name
    })
  }

  #distinct(names: string[]): string[] {
    const repeated = names.find((name, n) => names.indexOf(name) < n)
    return repeated === undefined ? names : refuse(`${repeated} is declared twice`, this.#place())
  }

  #expressions(end: string): Node[] {
    return this.#closed(this.#list(() => this.expression()), end)
  }

  #names(): string[] {
    return this.#list(() => this.#name())
  }

  #list<T>(item: () => T): T[] {
    const items = [item()]
    while (this.#eat(",")) items.push(item())
    return items
  }

  #closed<T>(result: T, end: string): T {
    this.#need(end)
    return result
  }

  #name(): string {
    return isName(this.#peek()) ? this.#next() : this.#unexpected()
  }

  #need(text: string): void {
    if (!this.#eat(text)) this.#unexpected()
  }

  #eat(text: string): boolean {
    if (this.#peek() !== text) return false
    this.#at++
    return true
  }

  #next(): string {
    return this.#tokens[this.#at++]!.text
  }

  #peek(ahead = 0): string {
    const token = this.#tokens[this.#at + ahead]
    return token === undefined || token.column <= this.#fence ? "" : token.text
  }

  #place(): Place {
    return { file: this.#file, line: (this.#tokens[this.#at] ?? this.#tokens.at(-1))?.line ?? 1 }
  }

  #unexpected(): never {
    const token = this.#tokens[this.#at]
    return refuse(
      token === undefined ? "unexpected end" : `unexpected ${JSON.stringify(token.spelling)}`,
      this.#place()
    )
  }
}

export const parseDefinition = (tokens: readonly Token[], file: string): Definition => {
  const parser = new Parser(tokens, file)
  return parser.complete(parser.definition())
}

/** `file` names the text in errors. */
export const parseExpression = (text: string, file = text): Node => {
  const parser = new Parser(tokensOf(text, file), file)
  return parser.complete(parser.expression())
}
