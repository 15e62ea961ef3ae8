/**
 * Checks that the link does not cheat: `Explanation` is a sequence of abstract actions under their guards, and
 * `Explained` implies `Simulated`. So the definitions of Link.tla need not be trusted.
 */
import { symbol, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asTerm, image, isTerm, record } from "../symbolic/index.ts"
import type { Operator, Value } from "../symbolic/index.ts"
import { isSameExpression, operandsOf, parseExpression, refuse } from "../tla/index.ts"
import type { Node } from "../tla/index.ts"
import { abstractActions } from "./abstract.ts"
import { chainOf, definitionIn, isName } from "./modules.ts"
import type { Obligation } from "./Obligation.ts"
import { A, Theory } from "./Theory.ts"
import { constant, constants, everything } from "./unknowns.ts"

/** Refuses unless `after` results from A by actions of the server s.id, each of which has its guard in `allowed`. */
export const checkExplanation = (theory: Theory): void => {
  const { body, params } = definitionIn(theory.modules, "Explanation")
  if (params[0] !== "A" || params[1] !== "s" || body.t !== "let" || body.body.t !== "record") {
    return refuse("Explanation(A, s, …) must have the form LET … IN [after |-> …, allowed |-> …]", body)
  }
  const locals = new Map(body.definitions.map((each) => [each.name, each.body]))
  const guards = new Map(abstractActions(theory).map(({ guard, name }) => [name, guard]))
  if (locals.size < body.definitions.length || [...params, ...[...guards].flat()].some((name) => locals.has(name))) {
    refuse("Explanation redefines a name", body)
  }
  const fields = new Map(body.body.fields)
  const fieldOf = (name: string): Node => fields.get(name) ?? refuse(`Explanation has no field ${name}`, body)
  const allowed = chainOf(fieldOf("allowed"), "/\\")
  const resolved = (node: Node): Node => node.t === "call" && node.args.length === 0 && locals.get(node.name) || node

  const checkState = (state: Node, seen: readonly Node[]): void => {
    if (isName(state, "A")) return
    const node = resolved(state)
    const action = node.t === "if" ? node.a : node
    if (action.t !== "call" || !guards.has(action.name) || action.args.length < 2 || seen.includes(node)) {
      return refuse("this state is not the result of an action of AbstractNext", node)
    }
    const [before, server] = action.args as [Node, Node]
    if (!isSameExpression(resolved(server), parseExpression("s.id"))) refuse("only the server s.id may act", action)
    if (node.t === "if" && !isSameExpression(node.b, before)) refuse("a skipped action must keep the state", node)
    const guard = { ...action, name: guards.get(action.name)! }
    const isRequired = allowed.some((conjunct) => {
      const [condition, rest] = operandsOf(conjunct, "=>") ?? []
      const isSameCondition = node.t === "if" && condition !== undefined && isSameExpression(condition, node.c)
      return isSameExpression(isSameCondition ? rest! : conjunct, guard)
    })
    if (!isRequired) refuse(`the field "allowed" lacks the guard ${guard.name} of this action`, action)
    checkState(before, [...seen, node])
  }
  checkState(fieldOf("after"), [])
}

/** `Explained` and its two lemmas imply `Simulated`, whatever the operators in them mean. */
export const explainedIsSimulated = ({ request }: Theory): Obligation[] => {
  const topic = "link Simulated"
  if (!request.wanted(topic)) return []
  // An uninterpreted operator gets a name in place of each record.
  const names = new Map<Value, Term>([[A, constant("A", "Word")]])
  const called = (name: Term, value: Value): Value => {
    names.set(value, name)
    return value
  }
  const opaque = (name: string, sort = "Bool"): Operator => (...args) =>
    symbol(
      name,
      args.map((arg) => arg()).map((x) =>
        isTerm(x) ? x : names.get(x) ?? refuse(`${name} is applied to a value that "${topic}" does not know`)
      ),
      sort
    )
  const Explanation: Operator = (...args) => {
    const x = asTerm(opaque("Explanation", "Word")(...args))
    const log: Value = { kind: "function", domain: [everything("Id")], at: (v) => symbol("logOf", [x, v], "Log") }
    return record({ allowed: () => symbol("allowed", [x], "Bool"), after: () => called(x, record({ log: () => log })) })
  }
  const theory = new Theory(request, "Safety", {
    ...Object.fromEntries(["Is", "Stores", "Reports", "Means", "FromLog"].map((name) => [name, opaque(name)])),
    About: opaque("About", "Log"),
    Explanation,
    FindsConfiguration: () => TRUE
  })

  const server = (name: string): Value => called(constant(name, "Word"), record(constants(name, "Id", "id")))
  const message = (k: Term): Value => called(k, record({ type: () => symbol("typeOf", [k], "Word") }))
  const step = record({ server: () => server("r"), sends: () => image(everything("Int"), (k) => message(asTerm(k))) })
  const values = {
    s: server("s"),
    c: constant("c", "Id"),
    b: constant("b", "Log"),
    step: called(constant("step", "Word"), step)
  }
  // LeadersSpeakTruly needs the invariant, which holds after allowed actions.
  const lemma = String.raw`LET x == Explanation(A, s, c, b, step) IN x.allowed =>
    \A m \in step.sends : m.type = "AppendEntriesRequest" => LeadersSpeakTruly(m, step.server, b, x.after)`
  const given = ["Explained(A, s, c, b, step)", lemma]
  return theory.claim(topic, { facts: new Map(), values, given, goal: "Simulated(A, s, c, b, step)" })
}
