/** The source of a function of the user, and the functions and constants that it names. */
import { parseExpressionAt } from "acorn"
import type { AnyNode, Function as FunctionNode, Identifier } from "acorn"
import { same, show } from "../values/index.ts"
import { captured } from "./closure.ts"
import { declaredBy, isFunction, nodesIn } from "./syntax.ts"
import type { Maybe } from "./syntax.ts"

/** A function: the whole of a source, or one inside it. */
export interface Code {
  readonly source: Source
  readonly node: FunctionNode
}

/** At most so many functions are read for one function of a protocol, the nearest first. */
const maxReached = 100

/** The checker's own functions that a twin may call. They compare by value, whatever their sources show. */
const library: ReadonlySet<unknown> = new Set([same, show])

const parsed = (text: string): AnyNode | undefined => {
  try {
    return parseExpressionAt(text, 0, { ecmaVersion: "latest", allowImportExportEverywhere: true })
  } catch {
    // A native or bound function has no source.
    return undefined
  }
}

/** The field of this name, or all fields. */
const fieldsOf = (owner: unknown, name: string | undefined): ReadonlyArray<unknown> => {
  if (Object(owner) !== owner || ArrayBuffer.isView(owner)) return []
  try {
    return name === undefined ? Object.values(owner as object) : [Reflect.get(owner as object, name)]
  } catch {
    // A getter has thrown.
    return []
  }
}

export class Source {
  readonly nodes: ReadonlyArray<AnyNode>
  readonly code: Code | undefined
  private readonly user: object
  private readonly text: string
  private readonly known: Map<object, Source>
  /** The names that the function declares. One that is declared twice has no known value. */
  private readonly locals = new Map<string, Maybe>()
  private variables: ReadonlyMap<string, unknown> | undefined
  private called: ReadonlyArray<Source> | undefined

  /** `known` holds the sources that have been read, and gets the new ones. */
  static of(user: object, known: Map<object, Source>): Source {
    if (!known.has(user)) known.set(user, new Source(user, known))
    return known.get(user)!
  }

  private constructor(user: object, known: Map<object, Source>) {
    this.user = user
    this.known = known
    const own = Function.prototype.toString.call(user)
    // A method is an expression only inside an object.
    this.text = /^(async\s+)?(function\b|\(|[\w$]+\s*=>)/.test(own) ? own : `{${own}}`
    const root = parsed(this.text)
    this.nodes = root === undefined ? [] : nodesIn(root)
    // The computed name of a method may contain another function.
    const node = this.nodes.filter(isFunction).find(({ end }) => end >= this.text.length - 1)
    this.code = node && { source: this, node }
    for (const [name, value] of this.nodes.flatMap(declaredBy)) {
      this.locals.set(name, this.locals.has(name) ? null : value)
    }
  }

  /** This source, and those of the functions that it calls or passes on, directly or not. */
  get reached(): ReadonlyArray<Source> {
    const found = new Set<Source>([this])
    for (const source of found) for (const helper of source.helpers()) if (found.size < maxReached) found.add(helper)
    return [...found]
  }

  textOf({ end, start }: AnyNode): string {
    return this.text.slice(start, end).replace(/;$/, "").replace(/\s+/g, " ").slice(0, 60)
  }

  /** The first value of a local variable; any other expression itself. */
  definitionOf(node: AnyNode): AnyNode {
    return (node.type === "Identifier" ? this.locals.get(node.name) : undefined) ?? node
  }

  /** The captured values that an expression such as `a.b` or `table[key]` may have. Compilers write `(0, a.b)`. */
  valuesOf(node: AnyNode): ReadonlyArray<unknown> {
    if (node.type === "SequenceExpression") return this.valuesOf(node.expressions.at(-1)!)
    if (node.type === "MemberExpression") {
      const name = node.computed ? undefined : this.textOf(node.property)
      return this.valuesOf(node.object).flatMap((owner) => fieldsOf(owner, name))
    }
    if (node.type !== "Identifier" || this.locals.has(node.name)) return []
    this.variables ??= captured(this.user, this.freeNames())
    return [this.variables.get(node.name)]
  }

  /** The functions with a readable source that an expression may be. */
  functionsOf(expression: AnyNode): ReadonlyArray<Code> {
    const node = this.definitionOf(expression)
    if (isFunction(node)) return [{ source: this, node }]
    const users = this.valuesOf(node).filter((value) => !library.has(value))
    return users.flatMap((user) => typeof user === "function" && Source.of(user, this.known).code || [])
  }

  /** The function that a name has, if the name is not declared here and the function's source is readable. */
  capturedFunction(node: Identifier): Code | undefined {
    return this.locals.has(node.name) ? undefined : this.functionsOf(node)[0]
  }

  /** The sources of the functions that this one calls or passes on. */
  helpers(): ReadonlyArray<Source> {
    this.called ??= this.nodes
      .flatMap((node) => node.type === "CallExpression" ? [node.callee, ...node.arguments] : [])
      .flatMap((node) => this.functionsOf(node).map(({ source }) => source))
    return this.called
  }

  private freeNames(): ReadonlySet<string> {
    return new Set(this.nodes.flatMap((node) => node.type === "Identifier" ? [node.name] : [])).difference(this.locals)
  }
}
