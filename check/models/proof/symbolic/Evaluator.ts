/** Evaluates TLA+ expressions on symbolic values. Arguments, LET definitions and fields are evaluated on first use. */
import { FALSE, named, not, number, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { isSameExpression, operandsOf, refuse, withPlace } from "../tla/index.ts"
import type { Definition, Modules, Node, NodeOf } from "../tla/index.ts"
import { image, sequence, setOf } from "./collections.ts"
import { apply, tuple } from "./functions.ts"
import { choose, withoutNil } from "./merge.ts"
import { except, field, record } from "./records.ts"
import { chosen } from "./selections.ts"
import { asArgument, asSet, extreme, filter } from "./sets.ts"
import { checkStandardNames, standard, standardNames } from "./standard.ts"
import { asFormula, asFunction, asNumber, cases, checkArity, isNil, isTerm, once } from "./Value.ts"
import type { Operator, Scope, Value } from "./Value.ts"

/** The most evaluations inside each other. Recursion on unknown values never reaches its base case. */
const deepest = 500

const isFormula = (v: Value): v is Term => isTerm(v) && v.sort === "Bool"
const isNumeral = (node: Node | undefined, n: number): boolean => node?.t === "number" && node.value === n

/** An operator without parameters. */
const constant = (value: () => Value): Operator => (...args) =>
  args.length === 0 ? value() : refuse("a value takes no arguments")

const bound = (scope: Scope, name: string, x: Value): Scope => ({ ...scope, [name]: constant(() => x) })

/** The operands q and g of `2 * Cardinality(q \cap g) > Cardinality(g)`, the only way to count that is translated. */
const majorityOperands = (node: Node): readonly Node[] | undefined => {
  const [doubled, whole] = operandsOf(node, ">") ?? []
  const [two, part] = operandsOf(doubled, "*") ?? []
  const [counted, ...others] = [part, whole].flatMap((n) => operandsOf(n, "Cardinality") ?? [])
  const operands = operandsOf(counted, "\\cap")
  const isMajority = operands && isNumeral(two, 2) && others.length === 1 && isSameExpression(operands[1]!, others[0]!)
  return isMajority ? operands : undefined
}

export class Evaluator {
  readonly modules: Modules
  /** Constants and operators that take precedence over the definitions of the modules. */
  readonly given: Record<string, Operator>
  /** Whether the formula of a definition is labelled with its name. */
  readonly isNamed: (name: string) => boolean
  #depth = 0

  constructor(modules: Modules, given: Scope = {}, isNamed: (name: string) => boolean = () => false) {
    checkStandardNames(modules)
    this.modules = modules
    this.given = { ...standard, ...given }
    this.isNamed = isNamed
  }

  call(name: string, ...args: Value[]): Value {
    return this.operator(name, {})(...args.map((arg) => constant(() => arg)))
  }

  operator(name: string, scope: Scope): Operator {
    if (Object.hasOwn(scope, name)) return scope[name]!
    if (Object.hasOwn(this.given, name)) return this.given[name]!
    const unfolded = this.unfolded(this.modules.get(name) ?? refuse(`${name} is unknown to the translator`))
    if (!this.isNamed(name)) return unfolded
    return (...args) => {
      const result = unfolded(...args)
      return isFormula(result) ? named(name, result) : result
    }
  }

  /** The operator that evaluates the body of a definition, even if `given` replaces that definition. */
  unfolded({ params, body }: Pick<Definition, "params" | "body">, scope: Scope = {}): Operator {
    return (...args) => {
      checkArity(params.length, args)
      return this.value(body, { ...scope, ...Object.fromEntries(params.map((name, n) => [name, args[n]!])) })
    }
  }

  formula(node: Node, scope: Scope = {}): Term {
    const result = this.value(node, scope)
    try {
      return asFormula(result)
    } catch (error) {
      throw withPlace(error, node)
    }
  }

  value(node: Node, scope: Scope = {}): Value {
    try {
      if (++this.#depth > deepest) refuse(`the evaluation is more than ${deepest} levels deep`)
      return this.#value(node, scope)
    } catch (error) {
      throw withPlace(error, node)
    } finally {
      this.#depth--
    }
  }

  #value(node: Node, scope: Scope): Value {
    const of = (n: Node): Value => this.value(n, scope)
    switch (node.t) {
      case "number":
        return number(node.value)
      case "string":
        return word(node.value)
      case "call":
        return this.#call(node, scope)
      case "if":
        return this.#conditional(node, scope)
      case "let":
        return this.value(node.body, node.definitions.reduce((outer, d) => this.#define(d, outer), scope))
      case "\\A":
      case "\\E":
        return this.#quantifier(node, scope)
      case "set":
        return setOf(node.items.map(of))
      case "filter":
      case "map":
        return this.#comprehension(node, scope)
      case "tuple":
        return tuple(node.items.map(of))
      case "function":
        return this.#function(node, scope)
      case "apply":
        return apply(of(node.of), node.args.map(of).map(asArgument))
      case "record":
        return record(Object.fromEntries(node.fields.map(([name, n]) => [name, () => of(n)])))
      case "field":
        return field(of(node.of), node.name)
      case "except":
        return node.changes.reduce((v, { path, value }) => {
          const steps = path.map((step) => typeof step === "string" ? step : step.map(of).map(asArgument))
          return except(v, steps, (old) => this.value(value, { ...scope, "@": old }))
        }, of(node.of))
      case "lambda":
        return refuse("LAMBDA is only an argument")
      case "CHOOSE":
        return chosen(asSet(this.#comprehension(node, scope)))
    }
  }

  #call(node: NodeOf<"call">, scope: Scope): Value {
    const majority = node.name === ">" && !Object.hasOwn(scope, "Cardinality") ? majorityOperands(node) : undefined
    const operator = majority
      ? this.given["Majority"] ?? refuse("no operator Majority is given")
      : this.operator(node.name, scope)
    return operator(...(majority ?? node.args).map((arg) => this.#argument(arg, scope)))
  }

  #argument(node: Node, scope: Scope): Operator {
    if (node.t === "lambda") return this.unfolded(node, scope)
    const value = once(() => this.value(node, scope))
    if (node.t !== "call" || node.args.length > 0) return constant(value)
    // A bare name is a value or an operator.
    return (...args) => args.length === 0 ? value() : this.operator(node.name, scope)(...args)
  }

  #define(definition: Definition, scope: Scope): Scope {
    if (standardNames.has(definition.name)) refuse(`LET redefines ${definition.name}`)
    const operator = this.unfolded(definition, scope)
    return { ...scope, [definition.name]: definition.params.length > 0 ? operator : constant(once(operator)) }
  }

  #conditional(node: NodeOf<"if">, scope: Scope): Value {
    const c = this.formula(node.c, scope)
    if (c === TRUE || c === FALSE) return this.value(c === TRUE ? node.a : node.b, scope)
    const a = this.value(node.a, scope)
    const otherwise = this.#unlessNil(node.c, scope)
    if (isFormula(a)) return cases(c, () => a, () => this.formula(node.b, otherwise))
    return choose(c, () => a, () => this.value(node.b, otherwise))
  }

  /** The scope after ELSE. If the condition is `name = Nil`, the name has one of its other shapes there. */
  #unlessNil(condition: Node, scope: Scope): Scope {
    const [left, right] = operandsOf(condition, "=") ?? []
    if (left?.t !== "call" || left.args.length > 0 || !Object.hasOwn(scope, left.name)) return scope
    return isNil(this.value(right!, scope)) ? bound(scope, left.name, withoutNil(this.value(left, scope))) : scope
  }

  /** `\E x : P` is `~ \A x : ~ P`. */
  #quantifier(node: NodeOf<"\\A" | "\\E">, scope: Scope): Term {
    const signed = (t: Term): Term => node.t === "\\A" ? t : not(t)
    const from = (n: number, inner: Scope): Term => {
      const binder = node.bound[n]
      if (binder === undefined) return signed(this.formula(node.body, inner))
      return asSet(this.value(binder.set, scope)).all((x) => from(n + 1, bound(inner, binder.name, x)))
    }
    return signed(from(0, scope))
  }

  #comprehension(node: NodeOf<"filter" | "map" | "CHOOSE">, scope: Scope): Value {
    if (node.bound.length > 1) refuse("a set comprehension with several variables is not translated")
    const { name, set } = node.bound[0]!
    const elements = asSet(this.value(set, scope))
    return node.t !== "map"
      ? filter(elements, (x) => this.formula(node.body, bound(scope, name, x)))
      : image(elements, (x) => this.value(node.body, bound(scope, name, x)))
  }

  #function(node: NodeOf<"function">, scope: Scope): Value {
    const at = (...args: Term[]): Value =>
      this.value(node.body, node.bound.reduce((inner, { name }, n) => bound(inner, name, args[n]!), scope))
    const length = node.bound.length === 1 ? this.#lengthOf(node.bound[0]!.set, scope) : undefined
    if (length !== undefined) return sequence(length, at)
    return { kind: "function", domain: node.bound.map(({ set }) => asSet(this.value(set, scope))), at }
  }

  /** The size of a domain that is written as `1 .. n`, or as the DOMAIN of a sequence. */
  #lengthOf(domain: Node, scope: Scope): Term | undefined {
    const [f] = operandsOf(domain, "DOMAIN") ?? []
    if (f !== undefined) return asFunction(this.value(f, scope)).length
    const [from, to] = operandsOf(domain, "..") ?? []
    return isNumeral(from, 1) ? extreme("Max", setOf([asNumber(this.value(to!, scope)), number(0)])) : undefined
  }
}
