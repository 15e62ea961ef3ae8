/** Facts and lemmas as formulas. The hints add triggers and instances, and say which lemmas need induction. */
import { symbol, triggered } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asFormula, asSet, asTerm, provided } from "../symbolic/index.ts"
import type { Scope, Value } from "../symbolic/index.ts"
import { parseExpression, refuse, Untranslatable } from "../tla/index.ts"
import type { Binder, Node, NodeOf } from "../tla/index.ts"
import type { Hint } from "./Hints.ts"
import { definitionIn, isName } from "./modules.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { scopeOf } from "./Theory.ts"
import type { Theory, Values } from "./Theory.ts"
import { constant } from "./unknowns.ts"

/** Evaluates a hint. A refusal points to the hint's line. */
const following = <T>(hint: Hint, evaluate: (items: readonly Node[]) => T): T => {
  try {
    const list = parseExpression(`<<${hint.text}>>`)
    return evaluate(list.t === "tuple" ? list.items : refuse("expected a list of expressions"))
  } catch (error) {
    throw error instanceof Untranslatable ? new Untranslatable(hint.file, hint.line, error.reason) : error
  }
}

const termsOf = (theory: Theory, hint: Hint, scope: Scope): Term[] =>
  following(hint, (items) => items.map((item) => asTerm(theory.evaluator.value(item, scope))))

/** A fact is a definition with at most one parameter, the state. Its outer `\A`, if any, gives its variables. */
const shapeOf = (theory: Theory, name: string): Pick<NodeOf<"\\A">, "bound" | "body"> & { scope: Scope } => {
  const { body, params } = definitionIn(theory.modules, name)
  if (params.length > 1) refuse(`${name} must have at most one parameter, the state`, body)
  const scope = scopeOf(Object.fromEntries(params.map((param) => [param, theory.state])))
  return body.t === "\\A" ? { bound: body.bound, body: body.body, scope } : { bound: [], body, scope }
}

/** A constant for each variable of a quantifier. Nothing but its sort is assumed. */
export const constantsFor = (theory: Theory, bound: readonly Binder[]): Record<string, Term> =>
  Object.fromEntries(bound.map(({ name, set }) => {
    const sort = asSet(theory.evaluator.value(set)).sort ?? refuse(`${name} must range over one sort`, set)
    return [name, constant(`${name}.${sort}`, sort)]
  }))

/** A fact for the given values of its variables, and for all values of the others. `wrap` may weaken its body. */
const instanceOf = (
  theory: Theory,
  name: string,
  values: ReadonlyArray<Value | undefined>,
  wrap = (body: () => Term, _scope: Scope): Term => body()
): Term => {
  const { body, bound, scope: outer } = shapeOf(theory, name)
  const from = (n: number, scope: Scope): Term => {
    const binder = bound[n]
    if (binder === undefined) return wrap(() => theory.evaluator.formula(body, scope), scope)
    const set = asSet(theory.evaluator.value(binder.set, outer))
    const rest = (x: Value): Term => from(n + 1, { ...scope, [binder.name]: () => x })
    const value = values[n]
    return value === undefined ? set.all(rest) : provided(set.has(asTerm(value, set.sort)), () => rest(value))
  }
  return from(0, outer)
}

const factOf = (theory: Theory, name: string): Term =>
  instanceOf(theory, name, [], (body, scope) => {
    const triggers = theory.hints.about("trigger", name).map((hint) => termsOf(theory, hint, scope))
    return triggers.length === 0 ? body() : triggered(body(), triggers)
  })

/** Adds definitions to the facts. The caller is responsible for their being axioms, assumed by induction, or proved. */
export const withFacts = (theory: Theory, facts: Facts, names: readonly string[]): Facts =>
  new Map([...facts, ...names.map((name) => [name, factOf(theory, name)] as const)])

/** The instances that the hints name for a lemma. Only a fact that the lemma may use can be instantiated. */
const hintedInstances = (theory: Theory, lemma: string, facts: Facts, variables: Values): Term[] =>
  theory.hints.about("instance", lemma).flatMap((hint) =>
    following(hint, (items) =>
      items.map((item) => {
        if (item.t !== "call" || !facts.has(item.name)) return refuse(`an instance must be of a fact before ${lemma}`)
        const scope = scopeOf(variables)
        const values = item.args.map((arg) => isName(arg, "ANY") ? undefined : theory.evaluator.value(arg, scope))
        return instanceOf(theory, item.name, values)
      }))
  )

/**
 * The lemma for all smaller values of its first variable, in a well-founded order. The variables that the hint lists
 * may differ too; the others keep their values.
 */
const inductionHypothesis = (theory: Theory, lemma: string, variables: Record<string, Term>, hint: Hint): Term => {
  const { bound } = shapeOf(theory, lemma)
  const first = bound[0] ?? refuse(`${lemma} has no variable`, hint)
  const order = isName(first.set, "Nat") ? "<" : isName(first.set, "Logs")
    ? "\\prec"
    : refuse(`the first variable of ${lemma} must range over Nat or Logs`, hint)
  const varying = [first.name, ...hint.text.split(/[\s,]+/)]
  const values = bound.map(({ name }) => varying.includes(name) ? undefined : variables[name])
  return instanceOf(
    theory,
    lemma,
    values,
    (body, scope) =>
      provided(asFormula(theory.evaluator.call(order, scope[first.name]!(), variables[first.name]!)), body)
  )
}

/** Proves lemmas in order, each from the facts and the lemmas before it. Returns the facts with all the lemmas. */
export function* lemmas(
  theory: Theory,
  group: string,
  names: readonly string[],
  before: Facts
): Generator<Obligation, Facts> {
  let facts = before
  for (const name of names) {
    const variables = constantsFor(theory, shapeOf(theory, name).bound)
    const given = [
      ...hintedInstances(theory, name, facts, variables),
      ...theory.hints.about("induction", name).map((hint) => inductionHypothesis(theory, name, variables, hint))
    ]
    const goal = (): Term => instanceOf(theory, name, Object.values(variables))
    yield* theory.claim(`${group} ${name}`, { facts, given, goal })
    facts = withFacts(theory, facts, [name])
  }
  return facts
}

/**
 * Z3 looks for the witness of an `\E` only among the terms that it has met. These assumptions make it meet the hinted
 * terms. They say nothing, because no other formula mentions their predicate.
 */
export const witnesses = (theory: Theory, subject: string, values: Values): Term[] =>
  theory.hints.about("witness", subject).flatMap((hint) => termsOf(theory, hint, scopeOf(values)))
    .map((term) => symbol(`met.${term.sort}`, [term], "Bool"))
