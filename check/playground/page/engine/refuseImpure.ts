/** The explorer calls a rule once for equal arguments, so its verdict holds only for rules that are pure functions. */
import type { AnyNode, Node } from "acorn"
import { childrenOf, lineOf, parse } from "./compile.ts"

/** The globals whose results depend only on their arguments. `Math` counts only as `Math.NAME`, without `random`. */
const pureGlobals = new Set([
  "undefined",
  "NaN",
  "Infinity",
  "Array",
  "Boolean",
  "Number",
  "String",
  "Object",
  "Map",
  "Set",
  "JSON",
  "BigInt",
  "RegExp",
  "Error",
  "RangeError",
  "TypeError",
  "structuredClone",
  "parseInt",
  "parseFloat",
  "isNaN",
  "isFinite",
  "WeakMap",
  "WeakSet",
  "console"
])

const isCast = ({ type }: Node): boolean => /^TS(As|Satisfies|NonNull|Instantiation)Expression$/.test(type)

/** The children that can name a variable. */
const partsOf = (node: AnyNode): ReadonlyArray<AnyNode> => {
  if (isCast(node)) return childrenOf(node).slice(0, 1)
  if (node.type.startsWith("TS") || /^(Identifier|(Break|Continue)Statement)$/.test(node.type)) return []
  if (node.type === "LabeledStatement") return [node.body]
  if (node.type === "Property" && !node.computed) return [node.value]
  if (node.type !== "MemberExpression" || node.computed) return childrenOf(node)
  const { object, property } = node
  const isMath = object.type === "Identifier" && object.name === "Math"
  return isMath && property.type === "Identifier" && property.name !== "random" ? [] : [object]
}

const namesIn = (pattern: AnyNode): ReadonlyArray<string> => {
  if (pattern.type === "Identifier") return [pattern.name]
  if (pattern.type === "AssignmentPattern") return namesIn(pattern.left)
  return (pattern.type === "Property" ? [pattern.value] : partsOf(pattern)).flatMap(namesIn)
}

/** The names that a node declares for the block around it. */
const declaredBy = (node: AnyNode): ReadonlyArray<string> => {
  switch (node.type) {
    case "ImportDeclaration":
      return node.specifiers.map(({ local }) => local.name)
    case "VariableDeclaration":
      return node.declarations.flatMap(({ id }) => namesIn(id))
    case "FunctionDeclaration":
      return node.id ? [node.id.name] : []
    case "ExportNamedDeclaration":
      return partsOf(node).flatMap(declaredBy)
    default:
      return []
  }
}

/** The first name that is neither declared around it nor a pure global. */
const firstUnknown = (node: AnyNode, outer: ReadonlySet<string>): AnyNode | undefined => {
  if (node.type === "Identifier") return outer.has(node.name) ? undefined : node
  if (node.type === "ImportDeclaration" || ("exportKind" in node && node.exportKind === "type")) return undefined
  const bound = "params" in node ? [...node.params, node.id] : node.type === "CatchClause" ? [node.param] : []
  const names = [...bound.flatMap((each) => each ? namesIn(each) : []), ...partsOf(node).flatMap(declaredBy)]
  const scope = names.length === 0 ? outer : new Set([...outer, ...names])
  return partsOf(node).values().map((part) => firstUnknown(part, scope)).find((found) => found !== undefined)
}

/** Whether a statement at the top of a file declares only types, functions and primitive constants. */
const isStateless = (node: AnyNode): boolean => {
  if (node.type === "ExportNamedDeclaration") return partsOf(node).every(isStateless)
  if (node.type !== "VariableDeclaration") return /^(TS|Import|FunctionDeclaration|EmptyStatement)/.test(node.type)
  return node.kind === "const" && node.declarations.every(({ init }) => /^Literal|Function/.test(init?.type ?? ""))
}

/** Throws an error that begins with `file:line` if the edited text reads the outside world, or adds state. */
export const refuseImpure = (file: string, text: string, unedited: string): void => {
  const program = parse(file, text)
  const unknown = firstUnknown(program, pureGlobals)
  if (unknown?.type === "Identifier") {
    const name = unknown.name === "Math" ? "Math.random" : unknown.name
    const reason = `a rule cannot use ${name}: it may use only its arguments, this file's names and pure built-ins`
    throw new Error(`${file}:${lineOf(unknown)}: ${reason}`)
  }
  const isOld = ({ end, start }: Node): boolean => unedited.includes(text.slice(start, end))
  const state = program.body.find((node) => !isStateless(node) && !isOld(node))
  if (state !== undefined) {
    throw new Error(`${file}:${lineOf(state)}: a rule keeps no state between calls: move this line into the rule`)
  }
}
