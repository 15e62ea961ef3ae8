/**
 * Checks that the code changes nothing in place that the reader takes for constant. The check covers all code that the
 * rules reach, whether the reader evaluates it or not, and the initializers that run when a module is loaded.
 *
 * A function may change only its own variables: it may assign a `let` until an inner function sees it, and it may fill
 * a new array or object. It may use that array or object in no other way before the last change, so no alias exists.
 * Outside the trusted functions, each change must be a statement of its own: the reader skips unused expressions.
 */
import { globals } from "./Program.ts"
import type { Definition, Program } from "./Program.ts"
import { assignmentIn, boundBy, childrenOf, conjunctsOf, nameOf, propertyIn, refuse, unsupported } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { helperAs, trustedAs } from "./trusted.ts"

/** Syntax without an effect of its own. */
const harmless = new Set([
  "Literal",
  "TemplateLiteral",
  "TemplateElement",
  "ArrayExpression",
  "ObjectExpression",
  "SpreadElement",
  "BinaryExpression",
  "LogicalExpression",
  "ConditionalExpression",
  "ChainExpression",
  "NewExpression",
  "IfStatement",
  "ReturnStatement",
  "ThrowStatement",
  "EmptyStatement"
])
const globalFunctions = new Set([
  "Math.min",
  "Math.max",
  "Math.floor",
  "Object.keys",
  "Object.fromEntries",
  "JSON.stringify",
  "JSON.parse"
])
/** Methods that return a new array. */
const copying = new Set(["map", "filter", "slice", "concat", "flat", "toSorted"])
const reading = new Set([...copying, "includes", "every", "some", "find", "findLastIndex", "join", "get"])
/** Properties through which a change could be made without a call that this check sees. */
const forbidden = new Set([
  "push",
  "pop",
  "shift",
  "unshift",
  "splice",
  "sort",
  "reverse",
  "fill",
  "copyWithin",
  "set",
  "constructor",
  "prototype",
  "__proto__"
])
/** The one cache: it maps an entry to its parsed value. The function is trusted, so its text is pinned. */
const caching = "Server.configurationIn"

interface Variable {
  readonly declarator: AnyNode
  /** The function that declares it. */
  readonly owner: AnyNode | undefined
  readonly kind: "constant" | "new" | "let"
  /** Where it is first used, other than to be filled. For a `let`, only a use by an inner function counts. */
  firstUse: number
}

interface Place {
  readonly variables: ReadonlyMap<string, Variable>
  readonly owner: AnyNode | undefined
  /** The outermost loop of that function around the place. */
  readonly loop: AnyNode | undefined
}

const isNew = (node: AnyNode | null | undefined): boolean =>
  node?.type === "ArrayExpression" || node?.type === "ObjectExpression"
  || (node?.type === "CallExpression" && copying.has(propertyIn(node.callee)?.name ?? ""))

/** A name that is not forbidden, or an expression in brackets that does not spell a name. */
const isPlainKey = (key: AnyNode, computed: boolean): boolean =>
  computed
    ? key.type !== "TemplateLiteral" && !(key.type === "Literal" && typeof key.value === "string")
    : key.type === "Identifier" && !forbidden.has(key.name)

/** The default values in a pattern. A pattern may name only the properties that an expression may read. */
const defaultsIn = (pattern: AnyNode): Array<AnyNode> => {
  if (pattern.type === "AssignmentPattern") return [...defaultsIn(pattern.left), pattern.right]
  if (pattern.type !== "Property") return childrenOf(pattern).flatMap(defaultsIn)
  if (pattern.computed || !isPlainKey(pattern.key, false)) refuse(pattern, "a pattern may have only plain fields")
  return defaultsIn(pattern.value)
}

/** Checks one definition, and returns the definitions to which it refers. */
const check = (program: Program, definition: Definition): ReadonlyArray<Definition> => {
  const references: Array<Definition> = []
  const changes: Array<{ readonly node: AnyNode; readonly variable: Variable; readonly end: number }> = []
  /** The expressions that stand as statements. */
  const standalone = new Set<AnyNode | null | undefined>()

  const declare = (place: Place, pattern: AnyNode, declarator: AnyNode, kind: Variable["kind"]): Place => {
    const variables = new Map(place.variables)
    for (const name of boundBy(pattern)) {
      if (globals.has(name)) refuse(pattern, `the declaration hides the global ${name}`)
      variables.set(name, { declarator, owner: place.owner, kind, firstUse: Infinity })
    }
    return { ...place, variables }
  }

  /** The place inside a block. A declaration is in scope in all of its block, also before it. */
  const inside = (place: Place, statements: ReadonlyArray<AnyNode>): Place => {
    let inner = place
    for (const statement of statements.filter((node) => node.type === "VariableDeclaration")) {
      if (!["const", "let"].includes(statement.kind)) refuse(statement, `${statement.kind} is not supported`)
      for (const declarator of statement.declarations) {
        const isOwn = declarator.id.type === "Identifier" && isNew(declarator.init)
        inner = declare(inner, declarator.id, declarator, statement.kind === "let" ? "let" : isOwn ? "new" : "constant")
      }
    }
    return inner
  }

  const variableAt = (node: AnyNode, place: Place): Variable | undefined => {
    const variable = place.variables.get(nameOf(node) ?? "")
    if (variable !== undefined && node.start < variable.declarator.end) {
      refuse(node, `${nameOf(node)} is used before its declaration ends`)
    }
    return variable
  }

  const change = (variable: Variable, node: AnyNode, place: Place): void => {
    if (!standalone.has(node) && !trustedAs(definition.id)) refuse(node, "a change must be a statement of its own")
    changes.push({ node, variable, end: (place.loop ?? node).end })
  }

  const fill = (target: AnyNode, node: AnyNode, place: Place): void => {
    const variable = variableAt(target, place)
    if (variable?.kind !== "new" || variable.owner !== place.owner) {
      refuse(node, "this changes a value in place that the function has not created")
    }
    change(variable, node, place)
  }

  const assign = (target: AnyNode, node: AnyNode, place: Place): void => {
    if (target.type === "MemberExpression") {
      fill(target.object, node, place)
      if (target.computed) visit(target.property, place)
      else if (!isPlainKey(target.property, false)) refuse(node, "an object may have only plain fields")
      return
    }
    const variable = variableAt(target, place)
    if (variable?.kind !== "let" || variable.owner !== place.owner) refuse(node, "only a local `let` may be assigned")
    change(variable, node, place)
  }

  const call = (node: NodeOf<"CallExpression">, place: Place): void => {
    const { callee } = node
    const method = propertyIn(callee)
    for (const argument of node.arguments) visit(argument, place)
    if (callee.type === "Identifier") return visit(callee, place)
    if (method === undefined) refuse(node, "only a named function or method may be called")
    const { name, object } = method
    if (globalFunctions.has(`${nameOf(object)}.${name}`)) return
    if (variableAt(object, place) === undefined && program.resolve(callee) !== undefined) {
      if (copying.has(name)) refuse(node, `a function of a module may not be called like the method ${name}`)
      references.push(program.resolve(callee)!)
    } else if (name === "push") fill(object, node, place)
    else if (name === "sort" && !isNew(object)) refuse(node, "sort changes an array in place that is not a new one")
    else if (name === "set" && definition.id === caching) visit(object, place)
    else if (name !== "sort" && !reading.has(name)) refuse(node, `${name} is not known to be free of side effects`)
    else if (name !== "slice" && node.arguments.length > 1) refuse(node, `${name} may have only one argument`)
    else visit(object, place)
  }

  const visit = (node: AnyNode, place: Place): void => {
    const all = (nodes: ReadonlyArray<AnyNode>, where = place): void => {
      for (const child of nodes) visit(child, where)
    }
    switch (node.type) {
      case "Identifier": {
        const variable = variableAt(node, place)
        if (variable?.kind === "let" && variable.owner === place.owner) return
        if (variable !== undefined) variable.firstUse = Math.min(variable.firstUse, node.start)
        else if (!globals.has(node.name)) {
          references.push(program.resolve(node) ?? refuse(node, `${node.name} is not a constant of src/raft`))
        } else if (["Math", "Object", "JSON"].includes(node.name)) refuse(node, `${node.name} is used as a value`)
        return
      }
      case "ArrowFunctionExpression": {
        if (node.async) refuse(node, "an async function is not supported")
        if (node.params.at(-1)?.type === "RestElement") refuse(node, "a rest parameter is not supported")
        const start: Place = { ...place, owner: node, loop: undefined }
        const inner = node.params.reduce((outer, param) => declare(outer, param, param, "constant"), start)
        return all([...node.params.flatMap(defaultsIn), node.body], inner)
      }
      case "BlockStatement":
        return all(node.body, inside(place, node.body))
      case "SwitchStatement":
        visit(node.discriminant, place)
        return all(node.cases.flatMap(childrenOf), inside(place, node.cases.flatMap(({ consequent }) => consequent)))
      case "WhileStatement":
      case "ForStatement":
      case "ForOfStatement": {
        if (node.type === "ForOfStatement" && (node.await || node.left.type !== "VariableDeclaration")) {
          refuse(node, "this form of loop is not supported")
        }
        if (node.type === "ForStatement") standalone.add(node.update)
        // The reader of helpers takes these assignments for statements; see paths.ts.
        if (node.type === "WhileStatement" && helperAs(definition.id)) {
          for (const test of conjunctsOf(node.test)) standalone.add(assignmentIn(test))
        }
        const head = childrenOf(node).filter((child) => child !== node.body)
        return all(childrenOf(node), { ...inside(place, head), loop: place.loop ?? node })
      }
      case "ExpressionStatement":
        standalone.add(node.expression)
        return visit(node.expression, place)
      case "VariableDeclaration":
        return all(node.declarations.flatMap(({ id, init }) => [...init ? [init] : [], ...defaultsIn(id)]))
      case "BreakStatement":
      case "ContinueStatement":
        return
      case "AssignmentExpression":
        visit(node.right, place)
        return assign(node.left, node, place)
      case "UpdateExpression":
        return assign(node.argument, node, place)
      case "UnaryExpression":
        if (node.operator === "delete") refuse(node, "delete changes a value in place")
        return visit(node.argument, place)
      case "CallExpression":
        return call(node, place)
      case "MemberExpression": {
        const { computed, object, property } = node
        if (!isPlainKey(property, computed)) refuse(node, "this property may not be read")
        return all(computed ? [object, property] : [object])
      }
      case "Property": {
        const imitatesMethod = !node.computed && reading.has(nameOf(node.key) ?? "")
        if (node.kind !== "init" || node.method || imitatesMethod || !isPlainKey(node.key, node.computed)) {
          refuse(node, "an object may have only plain fields")
        }
        return all(node.computed ? [node.key, node.value] : [node.value])
      }
      default:
        return harmless.has(node.type) ? all(childrenOf(node)) : unsupported(node)
    }
  }

  visit(definition.value, { variables: new Map(), owner: undefined, loop: undefined })
  for (const { end, node, variable } of changes) {
    if (variable.firstUse >= end) continue
    refuse(
      node,
      variable.kind === "let"
        ? "this assigns a variable that an inner function uses already"
        : "this changes a value in place that is in use already"
    )
  }
  return references
}

/** Checks all that `roots` and the modules' initializers reach. Returns the references of each of these definitions. */
export const checkPurity = (
  program: Program,
  roots: Iterable<Definition>
): ReadonlyMap<Definition, ReadonlyArray<Definition>> => {
  const references = new Map<Definition, ReadonlyArray<Definition>>()
  const reach = (definition: Definition, callers: ReadonlyArray<Definition>): void => {
    if (callers.includes(definition)) refuse(definition.value, `${definition.id} is recursive`)
    if (references.has(definition)) return
    references.set(definition, check(program, definition))
    for (const used of references.get(definition)!) reach(used, [...callers, definition])
  }
  const initialized = [...program.definitions.values()].filter(({ value }) => value.type !== "ArrowFunctionExpression")
  for (const definition of [...roots, ...initialized]) reach(definition, [])
  return references
}
