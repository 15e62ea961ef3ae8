/**
 * Reads `Next` of spec/World.tla, and finds what each action does. Conjuncts that are not recognized are ignored, which
 * only allows more steps. An action is refused unless the recognized ones determine `servers`, `messages` and `ghost`.
 */
import { operandsOf, refuse } from "../tla/index.ts"
import type { Modules, Node } from "../tla/index.ts"
import { appliedTo, chainOf, definitionIn } from "./modules.ts"

/** An operator applied to the acting server or to the ghost, and then to further arguments. */
export interface Call {
  readonly operator: string
  /** The names that the operator's definition gives to the further arguments. */
  readonly params: readonly string[]
  /** The type of the message `m`, if that is one of them. The message is in the network, and for the acting server. */
  readonly type: string | undefined
  readonly node: Node
}

export interface WorldAction {
  readonly name: string
  /** The rule whose steps the action hands to `Take`. Without one, servers and messages are unchanged. */
  readonly rule?: Call
  /** The new ghost of an action without a rule, unless the ghost is unchanged too. */
  readonly ghost?: Call
}

/** An expression, with the meanings of its local names. */
interface Closure {
  readonly node: Node
  readonly locals: ReadonlyMap<string, Local>
}

/** A LET definition or a parameter stands for its closure. A variable of `\E` is an element of its closure. */
interface Local extends Closure {
  readonly kind: "alias" | "element" | "operator"
}

const localOf = ({ locals, node }: Closure): Local | undefined => node.t === "call" ? locals.get(node.name) : undefined

const resolved = (closure: Closure): Closure => {
  const local = localOf(closure)
  return local?.kind === "alias" && operandsOf(closure.node, nameOf(closure))?.length === 0 ? resolved(local) : closure
}

const nameOf = ({ node }: Closure): string => node.t === "call" ? node.name : ""

const inside = ({ locals }: Closure, node: Node): Closure => resolved({ node, locals })

/** The arguments, if the expression applies this operator of the modules. */
const argumentsOf = (closure: Closure | undefined, name: string): Closure[] | undefined =>
  closure === undefined || localOf(closure) !== undefined
    ? undefined
    : operandsOf(closure.node, name)?.map((node) => inside(closure, node))

const isGlobal = (closure: Closure | undefined, name: string): boolean => argumentsOf(closure, name)?.length === 0

/** The set that the expression is a bound element of. */
const rangeOf = (closure: Closure): Closure | undefined => {
  const local = localOf(closure)
  return local?.kind === "element" ? resolved(local) : undefined
}

/** The conjuncts of an action, through `\E`, LET and the definitions of World.tla other than `Take`. */
const conjunctsOf = (modules: Modules, closure: Closure, unfolding: readonly string[] = []): Closure[] => {
  const { node } = closure
  const locals = new Map(closure.locals)
  const within = (body: Node): Closure[] => conjunctsOf(modules, resolved({ node: body, locals }), unfolding)
  if (node.t === "\\E") {
    for (const { name, set } of node.bound) locals.set(name, { kind: "element", node: set, locals: closure.locals })
    return within(node.body)
  }
  if (node.t === "let") {
    for (const { body, name, params } of node.definitions) {
      locals.set(name, { kind: params.length === 0 ? "alias" : "operator", node: body, locals: new Map(locals) })
    }
    return within(node.body)
  }
  if (node.t !== "call" || locals.has(node.name)) return [closure]
  if (node.name === "/\\") return node.args.flatMap(within)
  const isOfWorld = modules.placeOf(node.name)?.file === "spec/World.tla"
  if (!isOfWorld || ["Take", ...unfolding].includes(node.name)) return [closure]
  const { body, params } = definitionIn(modules, node.name)
  if (params.length !== node.args.length) refuse(`${node.name} takes ${params.length} arguments`, node)
  const args = new Map(params.map((name, n): [string, Local] => [name, { kind: "alias", node: node.args[n]!, locals }]))
  return conjunctsOf(modules, resolved({ node: body, locals: args }), [...unfolding, node.name])
}

/** The type in `\E m \in Matching(messages, [dest |-> i, type |-> "…"])`. */
const typeOf = (message: Closure, isActor: (closure: Closure) => boolean): string => {
  const [set, pattern] = argumentsOf(rangeOf(message), "Matching") ?? []
  const fields = new Map(pattern?.node.t === "record" ? pattern.node.fields : [])
  const [dest, type] = ["dest", "type"].map((name) => fields.get(name)).map((node) => node && inside(pattern!, node))
  if (isGlobal(set, "messages") && dest !== undefined && isActor(dest) && type?.node.t === "string") {
    return type.node.value
  }
  return refuse(`m must range over Matching(messages, [dest |-> i, type |-> "…"])`, message.node)
}

/** `isFirst` checks the first argument. The arguments `m` and `values` must come from their usual sets. */
const callOf = (
  modules: Modules,
  closure: Closure,
  isFirst: (closure: Closure) => boolean,
  isActor: (closure: Closure) => boolean
): Call | undefined => {
  const [memoized, ...rest] = argumentsOf(closure, "Memo1") ?? argumentsOf(closure, "Memo2") ?? []
  const operator = nameOf(memoized ?? closure)
  const [first, ...args] = (memoized ? isGlobal(memoized, operator) && rest : argumentsOf(closure, operator)) || []
  const params = modules.get(operator)?.params.slice(1)
  if (first === undefined || !isFirst(first) || params?.length !== args.length) return undefined
  const [message, values] = ["m", "values"].map((name) => args[params.indexOf(name)])
  if (values && !isGlobal(rangeOf(values), "Batches")) refuse("values must range over Batches", values.node)
  return { operator, params, type: message && typeOf(message, isActor), node: closure.node }
}

const actionOf = (modules: Modules, name: string, closure: Closure, actor: Local): WorldAction => {
  const conjuncts = conjunctsOf(modules, closure)
  const isActor = (each: Closure): boolean => localOf(each) === actor
  const isOwnServer = (each: Closure): boolean =>
    each.node.t === "apply" && isGlobal(inside(each, each.node.of), "servers")
    && each.node.args.length === 1 && isActor(inside(each, each.node.args[0]!))

  const [server, steps] = conjuncts.map((each) => argumentsOf(each, "Take")).find(Boolean) ?? []
  if (server !== undefined && steps !== undefined) {
    const rule = isActor(server) ? callOf(modules, steps, isOwnServer, isActor) : undefined
    return { name, rule: rule ?? refuse(`${name} must have the form Take(i, Rule(servers[i], …))`, steps.node) }
  }

  const unchanged = conjuncts.flatMap((each) => argumentsOf(each, "UNCHANGED") ?? [])
    .flatMap((each) => each.node.t === "tuple" ? each.node.items.map((item) => inside(each, item)) : each)
  const isUnchanged = (variable: string): boolean => unchanged.some((each) => isGlobal(each, variable))
  const unknown = (what: string): never => refuse(`${name} must call Take, or ${what}`, modules.placeOf(name))
  if (!isUnchanged("servers") || !isUnchanged("messages")) unknown("leave servers and messages UNCHANGED")
  if (isUnchanged("ghost")) return { name }
  const [, update] = conjuncts.map((each) => argumentsOf(each, "=") ?? [])
    .find(([left]) => isGlobal(argumentsOf(left, "'")?.[0], "ghost")) ?? []
  const ghost = update && callOf(modules, update, (each) => isGlobal(each, "ghost"), isActor)
  return { name, ghost: ghost ?? unknown("have the form ghost' = Operator(ghost, …)") }
}

/** One entry for each disjunct of `Next`. */
export const worldActions = (modules: Modules): WorldAction[] => {
  const { body } = definitionIn(modules, "Next")
  const misshapen = (node: Node): never => refuse("Next must have the form \\E i \\in Server : \\/ Action(i)", node)
  if (body.t !== "\\E" || body.bound.length !== 1) return misshapen(body)
  const { name: i, set } = body.bound[0]!
  const actor: Local = { kind: "element", node: set, locals: new Map() }
  if (!isGlobal(actor, "Server")) misshapen(set)
  return chainOf(body.body, "\\/").map((node) =>
    actionOf(modules, appliedTo(node, [i]) ?? misshapen(node), { node, locals: new Map([[i, actor]]) }, actor)
  )
}
