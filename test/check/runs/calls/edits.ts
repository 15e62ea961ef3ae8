/** Small edits of the twins and their helpers. Each changes one token, or drops one operand or field. */
import { parse } from "acorn"
import type { AnyNode } from "acorn"
import { basename } from "node:path"
import { filesIn, projectSources } from "../../../../check/models/proof/projectSources.ts"
import { childrenOf } from "../../../../check/runs/coverage/branches.ts"
import { twinsOf } from "../../../../check/runs/coverage/twins.ts"
import { withoutTypes } from "../../../../check/tools/pages/withoutTypes.ts"

export interface Edit {
  readonly id: number
  readonly file: string
  readonly node: AnyNode
  /** The expression that replaces the node. A dropped field has `{}`. */
  readonly replacement: string
  readonly text: string
}

const otherBound: Readonly<Record<string, string>> = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" }

const throws = (node: AnyNode | undefined): boolean =>
  node?.type === "ThrowStatement" || (node?.type === "BlockStatement" && throws(node.body[0]))
  || (node?.type === "IfStatement" && throws(node.consequent) && node.consequent.type !== "IfStatement")

const junctionOf = (node: AnyNode): string | undefined =>
  node.type === "LogicalExpression" && node.operator !== "??" ? node.operator : undefined

type Replacements = ReadonlyArray<readonly [AnyNode, string]>

const replacementsAt = (node: AnyNode, text: (node: AnyNode) => string): Replacements => {
  switch (node.type) {
    case "BinaryExpression": {
      const { left, operator, right } = node
      if (operator in otherBound) return [[node, `(${text(left)}) ${otherBound[operator]} (${text(right)})`]]
      return ["+", "-"].includes(operator) && text(right) === "1" ? [[node, text(left)]] : []
    }
    case "LogicalExpression":
      return [node.left, node.right].filter((side) => junctionOf(node) && junctionOf(side) !== node.operator)
        .map((side) => [side, String(node.operator === "&&")])
    case "IfStatement":
    case "ConditionalExpression":
      return junctionOf(node.test) ? [] : [[node.test, "false"]]
    case "ObjectExpression":
      if (node.properties[0]?.type !== "SpreadElement") return []
      return node.properties.filter(({ type }) => type === "Property").map((field) => [field, "{}"])
    case "CallExpression": {
      const neutral = new Map([["Math.max", "-Infinity"], ["Math.min", "Infinity"]]).get(text(node.callee))
      return neutral === undefined ? [] : node.arguments.map((operand) => [operand, neutral])
    }
    case "Literal":
      return typeof node.value === "boolean" ? [[node, String(!node.value)]] : []
    default:
      return []
  }
}

const { read } = projectSources
const modules = filesIn("spec").filter((path) => /^spec\/\w+\.tla$/.test(path))
/** World.ts serves only the models, and assertions are no rules. */
const rules = twinsOf(new Map(modules.map((path) => [basename(path, ".tla"), read(path)])), read).branches
  .filter((branch) => branch.file !== "src/raft/World.ts" && !/^check[A-Z]/.test(branch.function))

const parsed = new Map([...new Set(rules.map(({ file }) => file))].map((file) => {
  const script = withoutTypes(read(file))
  return [file, { script, tree: parse(script, { ecmaVersion: "latest", sourceType: "module", locations: true }) }]
}))

export const edits: ReadonlyArray<Edit> = [...parsed].flatMap(([file, { script, tree }]) => {
  const text = (node: AnyNode): string => script.slice(node.start, node.end).replace(/\s+/g, " ")
  const within = (node: AnyNode): Replacements =>
    throws(node) && node.type !== "BlockStatement"
      ? []
      : [...replacementsAt(node, text), ...childrenOf(node).flatMap(within)]
  return tree.body
    .map((statement) => statement.type === "ExportNamedDeclaration" ? statement.declaration : statement)
    .flatMap((statement) => statement?.type === "VariableDeclaration" ? statement.declarations : [])
    .filter(({ id }) => rules.some((rule) => rule.file === file && rule.function === text(id)))
    .flatMap(({ id, init }) =>
      within(init!).map(([node, replacement]) => ({
        file,
        node,
        replacement,
        text: `${file}:${node.loc!.start.line} ${text(id)}: ${text(node)} -> ${replacement}`
      }))
    )
}).map((edit, id) => ({ ...edit, id }))

/** The file as JavaScript in which each chosen edit applies while the global function `isEdited` is true of its id. */
export const withSwitches = (file: string, chosen: ReadonlyArray<Edit>): string => {
  const { script, tree } = parsed.get(file)!
  const print = (node: AnyNode): string => {
    let [text, at] = ["", node.start]
    for (const child of childrenOf(node).toSorted((a, b) => a.start - b.start || b.end - a.end)) {
      // The key and the value of a shorthand property overlap.
      if (child.start < at) continue
      text += script.slice(at, child.start) + print(child)
      at = child.end
    }
    return chosen.filter((edit) => edit.node === node).reduce(
      (original, { id, replacement }) =>
        node.type === "Property"
          ? `...(isEdited(${id}) ? {} : { ${original} })`
          : `(isEdited(${id}) ? (${replacement}) : (${original}))`,
      text + script.slice(at, node.end)
    )
  }
  return print(tree)
}
