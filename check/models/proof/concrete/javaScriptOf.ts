/** Translates a TLA+ expression into JavaScript, which calls the functions of `runtime` in operators.ts. */
import { operandsOf, refuse } from "../tla/index.ts"
import type { Binder, Definition, Node, NodeOf } from "../tla/index.ts"

/** Supplies the JavaScript for what lies outside the expression. */
export interface Linker {
  /** An operator that is not local, applied to these arguments. */
  call(node: NodeOf<"call">, args: ReadonlyArray<string>): string
  /** An expression that records that the premise of this implication was true. */
  premiseHolds(implication: Node): string
}

/** The JavaScript for each local name. */
type Scope = ReadonlyMap<string, string>

const quoted = (text: string): string => JSON.stringify(text)

const conjunctsOf = (node: Node): ReadonlyArray<Node> => operandsOf(node, "/\\")?.flatMap(conjunctsOf) ?? [node]

class Translation {
  readonly #linker: Linker
  #variables = 0
  /** The line that the enclosing JavaScript records for an error. */
  #line: number | undefined

  constructor(linker: Linker) {
    this.#linker = linker
  }

  /** A function of these parameters. */
  lambda(params: ReadonlyArray<string>, body: Node, outer: Scope, isCondition: boolean = false): string {
    const scope = this.#bind(params, outer)
    const block = this.#block(body, () => isCondition ? this.#condition(body, scope) : this.#value(body, scope))
    return `((${params.map((name) => scope.get(name)).join()}) => ${block})`
  }

  /** The body of a function that returns the translation's value, and records the node's line for an error. */
  #block({ file, line }: Node, translate: () => string): string {
    const outer = this.#line
    this.#line = line
    const text = translate()
    this.#line = outer
    return `{ try { return ${text} } catch (error) { throw located(error, ${quoted(file)}, ${line}) } }`
  }

  #atLineOf(node: Node, translate: () => string): string {
    return node.line === this.#line ? translate() : `(() => ${this.#block(node, translate)})()`
  }

  /** No variable's name is a part of another's. */
  #fresh(): string {
    return `$${this.#variables++}_`
  }

  #bind(names: ReadonlyArray<string>, outer: Scope): Scope {
    return new Map([...outer, ...names.map((name) => [name, this.#fresh()] as const)])
  }

  #condition(node: Node, scope: Scope): string {
    return this.#atLineOf(node, () => `asBoolean(${this.#value(node, scope)})`)
  }

  #value(node: Node, scope: Scope): string {
    return this.#atLineOf(node, () => this.#expression(node, scope))
  }

  #expression(node: Node, scope: Scope): string {
    const of = (child: Node) => this.#value(child, scope)
    const list = (children: ReadonlyArray<Node>) => `[${children.map(of).join()}]`
    const rule = ({ body, bound }: { readonly bound: ReadonlyArray<Binder>; readonly body: Node }) =>
      this.lambda(bound.map(({ name }) => name), body, scope, node.t === "filter")
    switch (node.t) {
      case "number":
      case "string":
        return JSON.stringify(node.value)
      case "call":
        return this.#call(node, scope)
      case "tuple":
        return list(node.items)
      case "set":
        return `setOf(${list(node.items)})`
      case "if":
        return `(${this.#condition(node.c, scope)} ? ${of(node.a)} : ${of(node.b)})`
      case "let":
        return this.#let(node.definitions, node.body, scope)
      case "lambda":
        return this.lambda(node.params, node.body, scope)
      case "\\A":
      case "\\E":
        return this.#quantifier(node, scope)
      case "CHOOSE":
      case "filter":
        if (node.bound.length > 1) refuse("only one variable may be bound here", node)
        return `${node.t === "CHOOSE" ? "choose" : "filter"}(${of(node.bound[0]!.set)}, ${rule(node)})`
      case "map":
        return `image(${list(node.bound.map(({ set }) => set))}, ${rule(node)})`
      case "function":
        return `functionOf(${list(node.bound.map(({ set }) => set))}, ${rule(node)})`
      case "record":
        return `({ ${node.fields.map(([name, value]) => `${quoted(name)}: ${of(value)}`).join()} })`
      case "field":
        return `present((${of(node.of)})?.[${quoted(node.name)}], ${quoted(node.name)})`
      case "apply":
        return `apply(${of(node.of)}, ${list(node.args)})`
      case "except":
        return node.changes.reduce((old, { path, value }) => {
          const steps = path.map((step) => typeof step === "string" ? quoted(step) : list(step))
          return `except(${old}, [${steps.join()}], ${this.lambda(["@"], value, scope)})`
        }, of(node.of))
    }
  }

  #call(node: NodeOf<"call">, scope: Scope): string {
    const operand = (n: number) => this.#condition(node.args[n]!, scope)
    if (node.name === "/\\") return `(${operand(0)} && ${operand(1)})`
    if (node.name === "\\/") return `(${operand(0)} || ${operand(1)})`
    if (node.name === "=>") return `(!${operand(0)} || (${this.#linker.premiseHolds(node)}, ${operand(1)}))`
    const args = node.args.map((arg) => this.#value(arg, scope))
    const local = scope.get(node.name)
    return local === undefined ? this.#linker.call(node, args) : args.length === 0 ? local : `${local}(${args.join()})`
  }

  #let(definitions: ReadonlyArray<Definition>, body: Node, outer: Scope): string {
    const scope = new Map(outer)
    const lines = definitions.map((definition) => {
      const variable = this.#fresh()
      const lambda = this.lambda(definition.params, definition.body, scope)
      const isValue = definition.params.length === 0
      scope.set(definition.name, isValue ? `${variable}()` : variable)
      return `const ${variable} = ${isValue ? `once(${lambda})` : lambda};`
    })
    return `(() => { ${lines.join(" ")} return ${this.#value(body, scope)} })()`
  }

  /**
   * Nested loops. The guards are the conjuncts of the premise of a `\A`, or of the body of an `\E`. They are tested
   * in their order, each as soon as its variables are bound: the invariant has quantifiers over six variables.
   */
  #quantifier({ body, bound, t }: NodeOf<"\\A" | "\\E">, outer: Scope): string {
    const scope = this.#bind(bound.map(({ name }) => name), outer)
    const implication = t === "\\A" ? operandsOf(body, "=>") : undefined
    const guards = t === "\\E" ? conjunctsOf(body) : implication === undefined ? [] : conjunctsOf(implication[0]!)
    const claim = t === "\\E"
      ? "true"
      : implication === undefined
      ? this.#condition(body, scope)
      : `(${this.#linker.premiseHolds(body)}, ${this.#condition(implication[1]!, scope)})`
    const loops = (unbound: ReadonlyArray<Binder>, tests: ReadonlyArray<string>): string => {
      const [test, ...later] = tests
      const next = unbound.find(({ name }) => test === undefined || test.includes(scope.get(name)!))
      if (next !== undefined) {
        const inner = loops(unbound.filter((binder) => binder !== next), tests)
        const method = t === "\\A" ? "every" : "some"
        return `elements(${this.#value(next.set, outer)}).${method}((${scope.get(next.name)}) => ${inner})`
      }
      if (test === undefined) return claim
      return t === "\\A" ? `(!${test} || ${loops(unbound, later)})` : `(${test} && ${loops(unbound, later)})`
    }
    return loops(bound, guards.map((guard) => this.#condition(guard, scope)))
  }
}

/** A JavaScript function of the parameters. Names and strings of the TLA+ text occur in it only as string literals. */
export const javaScriptOf = (params: ReadonlyArray<string>, body: Node, linker: Linker): string =>
  new Translation(linker).lambda(params, body, new Map())
