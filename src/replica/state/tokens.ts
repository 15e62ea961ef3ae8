/**
 * The text of a state. Each line is a JSON array of tokens, and a line may end after any token. A string, a finite
 * number, a boolean or null is its own token. `[type, text]` is a primitive that JSON lacks. `[kind]` opens a
 * container, and `[]` closes it. The text can be parsed without a Schema, so a server can skip what it does not know.
 */
import type { Sliced } from "../../raft/Machine.ts"

/**
 * Objects and maps list keys and values in turn. `bare` is an object without a prototype. `text` has the parts of a
 * long string. `member` has the label of a union's member, and the value. `absent` is a value encoded as no key.
 * `unfit` has a value that does not fit its Schema, or nothing for a missing field (`unfit.ts`).
 */
export type Kind = "object" | "bare" | "array" | "map" | "set" | "text" | "member" | "absent" | "unfit"

export type Primitive = string | number | bigint | boolean | null | undefined

export interface Container {
  readonly kind: Kind
  readonly items: Array<Tree>
}

/** A parsed text. */
export type Tree = Primitive | Container

type Token = string | number | boolean | null | readonly [] | readonly [Kind] | readonly [type: string, text: string]

/** The approximate number of characters in a line, before escaping. */
const lineSize = 16_384

export const isPrimitive = (value: unknown): value is Primitive =>
  value === null || (typeof value !== "object" && typeof value !== "function" && typeof value !== "symbol")

export const isContainer = (tree: Tree): tree is Container => typeof tree === "object" && tree !== null

const tokenOf = (value: Primitive): Token => {
  if (value === undefined) return ["undefined", ""]
  if (typeof value === "bigint") return ["bigint", `${value}`]
  if (Object.is(value, -0)) return ["number", "-0"]
  return typeof value === "number" && !Number.isFinite(value) ? ["number", `${value}`] : value
}

const primitiveOf = (type: string, text: string): Primitive => {
  if (type === "bigint") return BigInt(text)
  if (type === "number") return Number(text)
  if (type === "undefined") return undefined
  throw new Error(`the stored state has a value of the unknown type ${type}`)
}

export class Writer {
  /** For a digest: the text then leaves out what a mere refactoring changes, such as the order of a struct's fields. */
  readonly isCanonical: boolean
  /** While this is positive, tokens are dropped: a union tries out a member. */
  trials = 0
  /** The number of open `unfit` containers. */
  unfitDepth = 0
  /** The number of tokens so far. */
  tokens = 0
  readonly #isTolerant: boolean
  #lines: Array<Array<Token>> = [[]]
  #size = 0

  constructor(isCanonical: boolean, isTolerant = false) {
    this.isCanonical = isCanonical
    this.#isTolerant = isTolerant
  }

  /** Whether a value that does not fit is marked, instead of being a `Misfit`. */
  get keepsUnfit(): boolean {
    return this.#isTolerant && this.trials === 0
  }

  get isFull(): boolean {
    return this.#lines.length > 1
  }

  open(kind: Kind): void {
    this.#add([kind])
  }

  close(): void {
    this.#add([])
  }

  primitive(value: Primitive): void {
    if (typeof value !== "string" || value.length <= lineSize) return this.#add(tokenOf(value))
    this.open("text")
    for (let at = 0; at < value.length; at += lineSize) this.#add(value.slice(at, at + lineSize))
    this.close()
  }

  /** Takes at least one line. It keeps the latest token, so the text is incomplete until `end` is called. */
  *drain(): Generator<string> {
    const lines = this.#lines
    this.#lines = [lines.at(-1)!.splice(-1)]
    this.#size = 0
    for (const tokens of lines) yield JSON.stringify(tokens)
  }

  /** Takes the remaining lines. */
  *end(): Generator<string> {
    for (const tokens of this.#lines) yield JSON.stringify(tokens)
  }

  #add(token: Token): void {
    if (this.trials > 0) return
    this.tokens++
    if (this.#size >= lineSize) {
      this.#lines.push([])
      this.#size = 0
    }
    this.#lines.at(-1)!.push(token)
    this.#size += typeof token === "string" ? token.length + 3 : 8
  }
}

/** Takes lines until they make one whole value, and yields after each. */
export function* parse(lines: Iterator<string>): Sliced<Tree> {
  const root: Container = { kind: "array", items: [] }
  const open = [root]
  while (root.items.length === 0) {
    const line = lines.next()
    if (line.done === true) throw new Error("the stored state is incomplete")
    for (const token of JSON.parse(line.value) as ReadonlyArray<Token>) {
      if (typeof token !== "object" || token === null) open.at(-1)!.items.push(token)
      else if (token.length === 2) open.at(-1)!.items.push(primitiveOf(...token))
      else if (token.length === 1) open.push({ kind: token[0], items: [] })
      else {
        const { items, kind } = open.pop()!
        // A copy has no spare capacity, which would be most of the memory of a short array.
        open.at(-1)!.items.push(kind === "text" ? items.join("") : { kind, items: items.slice() })
      }
    }
    yield
  }
  return root.items[0]
}
