/** Hoare logic for one function: a condition for each path to a `return`, and for each path to the head of a loop. */
import { and, implies, not, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { isSet } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { repeatsIn, toSet } from "./lists.ts"
import { bound } from "./patterns.ts"
import { changed, changeIn, leaving, run } from "./statements.ts"
import type { Exits, Loop, Rest } from "./statements.ts"
import { assignmentIn, childrenOf, conjunctsOf, located, nameOf, propertyIn, refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"
import { assuming, booleanAt, branch, None, read, Thrown, toNumber, toValue, withLocal } from "./values.ts"
import type { Context, Datum, Reader } from "./values.ts"

export interface Contract {
  readonly args: ReadonlyArray<Datum>
  readonly ensures: (result: Value) => Term
  /** Without an invariant, the function may have only the loops that a rule may have. */
  readonly invariant: ((variable: (name: string) => Value) => Term) | undefined
  /** An arbitrary value for each list that a loop fills. Any other variable that a loop changes must be a number. */
  readonly lists: ReadonlyMap<string, Value>
}

/** Together, these imply that the function keeps its contract whenever it returns. */
export type Conditions = Record<"entry" | "turn" | "result", Array<Term>>

const changedIn = (node: AnyNode): Array<string> => {
  const isChange = node.type === "AssignmentExpression" || node.type === "UpdateExpression"
    || (node.type === "CallExpression" && propertyIn(node.callee)?.name === "push")
  return [...isChange ? [nameOf(changeIn(node)[0])!] : [], ...childrenOf(node).flatMap(changedIn)]
}

/** Evaluates the conjuncts of a loop's test in order. `(n += x) <= y` is `n += x`, and then `n <= y`. */
const tested = ([test, ...others]: ReadonlyArray<AnyNode>, context: Context, yes: Rest, no: Rest): Datum => {
  if (test === undefined) return yes(context)
  const assignment = assignmentIn(test)
  return assignment === undefined
    ? branch(booleanAt(test, context), context, (here) => tested(others, here, yes, no), no)
    : tested([{ ...test, left: assignment.left } as AnyNode, ...others], changed(assignment, context), yes, no)
}

export const conditionsOf = (node: AnyNode, reader: Reader, contract: Contract): Conditions => {
  if (node.type !== "ArrowFunctionExpression") refuse(node, "a function is expected")
  const { args, ensures, invariant, lists } = contract
  const conditions: Conditions = { entry: [], turn: [], result: [] }
  const endPath = (kind: keyof Conditions, { facts = [] }: Context, goal: Term): Datum => {
    conditions[kind].push(implies(and(...facts), goal))
    return Thrown
  }

  const onReturn = (datum: Datum, context: Context): Datum => {
    const result = toValue(datum, node)
    return endPath("result", context, and(ensures(result), ...isSet(result) ? [not(repeatsIn(result))] : []))
  }

  /** Reads one turn, from any state in which the invariant holds. */
  const turn = (loop: Loop, before: Context, exits: Exits): Datum => {
    const names = changedIn(loop).filter((name) => before.locals.has(name))
    const holds = ({ locals }: Context): Term => {
      const variable = (name: string): Datum =>
        (locals.get(name) ?? refuse(loop, `the invariant in spec/proof/Helpers.tla needs a variable ${name}`))()
      const value = (name: string): Value => {
        const found = toValue(variable(name), loop)
        return lists.has(name) && isSet(lists.get(name)!) ? toSet(found, loop) : found
      }
      const areNumbers = names.filter((name) => !lists.has(name)).map((name) => toNumber(variable(name), loop).defined)
      return and(...areNumbers, located(loop, () => invariant!(value)))
    }
    endPath("entry", before, holds(before))
    const arbitrary = (name: string): Value => lists.get(name) ?? symbol(`loop.${name}`, [], "Int")
    const head = names.reduce((context, name) => withLocal(context, name, () => arbitrary(name)), before)
    const onEnd: Rest = (end) =>
      endPath("turn", end, holds(loop.type === "ForStatement" && loop.update ? changed(loop.update, end) : end))
    const body: Rest = (here) => run([loop.body], here, { ...exits, onEnd, onBreak: exits.onEnd })
    return tested(loop.test ? conjunctsOf(loop.test) : [], assuming(holds(head), head), body, exits.onEnd)
  }

  let only: Loop | undefined
  const onLoop = (loop: Loop, context: Context, exits: Exits): Datum => {
    // A second loop would need its own arbitrary values.
    if ((only ??= loop) !== loop) refuse(loop, "a function with an invariant may have only one loop")
    const start = loop.type === "ForStatement" && loop.init ? [loop.init] : []
    return run(start, context, { ...exits, onEnd: (here) => turn(loop, here, leaving(start, context, exits)) })
  }

  const empty: Context = { reader, locals: new Map(), path: [] }
  const start = node.params.reduce((context, param, n) => bound(context, param, () => args[n] ?? None), empty)
  const exits: Exits = { onEnd: (end) => onReturn(None, end), onBreak: undefined, onReturn, ...invariant && { onLoop } }
  const { body } = node
  located(
    node,
    () => body.type === "BlockStatement" ? run(body.body, start, exits) : onReturn(read(body, start), start)
  )
  return conditions
}
