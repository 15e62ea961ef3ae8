/** The two forms of loop that the reader knows. Each yields the variables as they are after the loop. */
import { and, forall, le, minus, not, plus, some } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { filter, merge, range, setBy, setOf, union } from "../symbolic/index.ts"
import type { Sets, Value } from "../symbolic/index.ts"
import { toSet, uncounted } from "./lists.ts"
import { rowAt } from "./objects.ts"
import { declared } from "./patterns.ts"
import { conjunctsOf, declaredIn, nameOf, propertyIn, refuse, statementsOf } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { booleanAt, isTable, maybe, numberAt, toTerm, valueAt, withLocal } from "./values.ts"
import type { Context } from "./values.ts"

/** The context of one turn of a loop. */
const turn = (context: Context, name: string, value: Term): Context =>
  withLocal({ ...context, path: [...context.path, value] }, name, () => value)

const effectOf = (node: AnyNode): AnyNode | undefined => {
  const [only, ...more] = statementsOf(node)
  return only?.type === "ExpressionStatement" && more.length === 0 ? only.expression : undefined
}

/**
 * `while (test) k++`, or `k--`: `k` becomes the first number at which the test fails. The reader asserts that this
 * number exists, so the test must begin with a bound on `k`.
 */
export const countingLoop = (node: NodeOf<"WhileStatement">, context: Context): Context => {
  const update = effectOf(node.body)
  if (update?.type !== "UpdateExpression") refuse(node, "the body of a while loop must be `k++` or `k--`")
  const name = nameOf(update.argument) ?? refuse(update, "the counter must be a variable")
  const start = numberAt(update.argument, context)
  const up = update.operator === "++"
  const goesOn = (k: Value): Term => booleanAt(node.test, turn(context, name, k as Term))

  const bound = conjunctsOf(node.test)[0]!
  const unbounded = (): never => refuse(node, `the test must begin with a bound on ${name}`)
  const limits = up ? ["<", "<="] : [">", ">="]
  if (bound.type !== "BinaryExpression" || !limits.includes(bound.operator)) return unbounded()
  const { left, right } = bound
  const key = forall("Int", (k) => {
    const side = (expression: AnyNode): Term => numberAt(expression, turn(context, name, k)).value
    return [minus(side(left), k), side(right)].some(({ free }) => free.includes(k)) ? unbounded() : goesOn(k)
  })

  const from = start.value
  const end = some(up ? "up" : "down", "Int", [from, key], (k) =>
    up
      ? and(le(from, k), not(goesOn(k)), range(from, plus(k, -1)).all(goesOn))
      : and(le(k, from), not(goesOn(k)), range(plus(k, 1), from).all(goesOn)))
  return withLocal(context, name, () => maybe(end, start.defined))
}

/** The turns of a `for` loop in which a statement runs. */
interface Turns {
  readonly variable: string
  readonly servers: Sets
  readonly at: (j: Value) => Context
}

const filled = (node: AnyNode, context: Context): Value =>
  context.locals.has(nameOf(node)!) ? valueAt(node, context) : refuse(node, "a for loop may not fill its own constant")

/** `table[j] = row` or `list.push(…)` in all of these turns. */
const gather = (node: AnyNode, { at, servers, variable }: Turns, context: Context): Context => {
  const effect = effectOf(node)
  if (effect?.type === "AssignmentExpression" && effect.operator === "=" && effect.left.type === "MemberExpression") {
    const { computed, object, property } = effect.left
    const old = filled(object, context)
    if (computed && nameOf(property) === variable && isTable(old)) {
      return withLocal(context, nameOf(object)!, () => ({
        kind: "function",
        domain: [union(old.domain[0]!, servers)],
        at: (j) => merge(servers.has(j!), rowAt(effect.right, at(j!)), old.at(j!))
      }))
    }
  }
  const method = effect?.type === "CallExpression" ? propertyIn(effect.callee) : undefined
  if (effect?.type !== "CallExpression" || method?.name !== "push" || effect.arguments.length !== 1) {
    return refuse(node, `a for loop may only set row ${variable} of a table, or push to a list`)
  }
  const pushed = effect.arguments[0]!
  const pushedIn = (j: Value): Sets =>
    pushed.type === "SpreadElement" ? toSet(valueAt(pushed.argument, at(j)), pushed) : setOf([valueAt(pushed, at(j))])
  const old = toSet(filled(method.object, context), node)
  const added = setBy((holds) => servers.all((j) => pushedIn(j).all((x) => holds(uncounted(x, node)))))
  return withLocal(context, nameOf(method.object)!, () => ({ ...union(old, added), repeats: old.repeats }))
}

/** Runs the statements of a loop's body in these turns. `continue` may stand only in an `if` of the body itself. */
const inTurns = ([node, ...rest]: ReadonlyArray<AnyNode>, turns: Turns, context: Context, isBody: boolean): Context => {
  if (node === undefined) return context
  const { at, servers, variable } = turns
  if (node.type === "VariableDeclaration") {
    if (node.kind !== "const") refuse(node, "a for loop may declare only constants")
    const hiding = declaredIn([node]).find((name) => name === variable || context.locals.has(name))
    if (hiding !== undefined) refuse(node, `${hiding} hides another variable`)
    return inTurns(rest, { ...turns, at: (j) => declared(at(j), node) }, context, isBody)
  }
  if (node.type !== "IfStatement") return inTurns(rest, turns, gather(node, turns, context), isBody)
  const where = (outcome: (test: Term) => Term): Turns => ({
    ...turns,
    servers: filter(servers, (j) => outcome(booleanAt(node.test, at(j))))
  })
  const [yes, no] = [statementsOf(node.consequent), node.alternate ? statementsOf(node.alternate) : []]
  const skips = isBody && yes.at(-1)?.type === "ContinueStatement"
  const after = inTurns(skips ? yes.slice(0, -1) : yes, where((test) => test), context, false)
  return inTurns(rest, skips ? where(not) : turns, inTurns(no, where(not), after, false), isBody)
}

/**
 * `for (const j of servers)`, whose turns fill row `j` of a table and push to a list. The check of purity has shown
 * that no turn reads either of them, so the order of the turns does not matter.
 */
export const gatheringLoop = (node: NodeOf<"ForOfStatement">, context: Context): Context => {
  const { left } = node
  const declarator = left.type === "VariableDeclaration" && left.kind === "const" ? left.declarations[0] : undefined
  const variable = nameOf(declarator?.id) ?? refuse(node, "a for loop must declare one constant")
  const servers = toSet(valueAt(node.right, context), node.right)
  const at = (j: Value): Context => turn(context, variable, toTerm(j, "Id", node.right, "a list of servers"))
  return inTurns(statementsOf(node.body), { variable, servers, at }, context, true)
}
