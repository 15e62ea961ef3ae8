/** Reads the texts of the server's warnings and errors from its source. A `…` stands for a variable part. */
import { globSync, readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { parseSync } from "rolldown/utils"
import type { ESTree } from "rolldown/utils"
import { root } from "./Page.ts"

type Node = ESTree.Node

/** The server's source files, by path. */
export const serverSources = (): ReadonlyMap<string, string> =>
  new Map(
    globSync(["src/{shell,wire}/**/*.ts", "src/replica/{versions/*,server/keyGuard}.ts", "cli/common/*.ts"], {
      cwd: root
    })
      .map((file) => [file, readFileSync(join(root, file), "utf8")])
  )

const isNode = (value: unknown): value is Node => typeof value === "object" && value !== null && "type" in value
const childrenOf = (node: Node): ReadonlyArray<Node> => Object.values(node).flat().filter(isNode)
const nodesIn = (node: Node): ReadonlyArray<Node> => [node, ...childrenOf(node).flatMap(nodesIn)]

const concatenations = (parts: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> =>
  parts.reduce((heads, tails) => heads.flatMap((head) => tails.map((tail) => head + tail)))

const hasWords = (text: string): boolean => /[a-z]{2}:? [a-z…]/.test(text)

/** The texts that an expression can have. `constants` has the file's string constants, by name. */
const textsOf = (node: Node, constants: ReadonlyMap<string, Node>): ReadonlyArray<string> => {
  const of = (part: Node): ReadonlyArray<string> => textsOf(part, constants)
  if (node.type === "Literal" && typeof node.value === "string") return [node.value]
  if (node.type === "Identifier" && constants.has(node.name)) return of(constants.get(node.name)!)
  if (node.type === "ParenthesizedExpression") return of(node.expression)
  if (node.type === "ConditionalExpression") return [...of(node.consequent), ...of(node.alternate)]
  if (node.type === "BinaryExpression" && node.operator === "+") return concatenations([of(node.left), of(node.right)])
  if (node.type !== "TemplateLiteral") return ["…"]
  return concatenations(
    node.quasis.flatMap(({ value }, n) => [[value.cooked!], ...node.expressions.slice(n, n + 1).map(of)])
  )
}

const isText = (node: Node): boolean => ["Literal", "TemplateLiteral", "BinaryExpression"].includes(node.type)

const parse = (file: string, source: string) => {
  const nodes = nodesIn(parseSync(file, source).program)
  const sourceOf = ({ end, start }: Node): string => source.slice(start, end)
  const declared = nodes.flatMap((node) => node.type === "VariableDeclarator" ? [node] : [])
  const constants = new Map(declared.flatMap(({ id, init }): ReadonlyArray<[string, Node]> => {
    const isUnique = declared.filter((other) => sourceOf(other.id) === sourceOf(id)).length === 1
    return isUnique && init !== null && textsOf(init, new Map()).every(hasWords) ? [[sourceOf(id), init]] : []
  }))
  return { nodes, sourceOf, constants }
}

export interface Reported {
  readonly texts: ReadonlyArray<string>
  /** `FILE: CALL` for each call whose text is made elsewhere. */
  readonly indirect: ReadonlyArray<string>
}

/** The calls that log a warning or an error, or make a problem for `/health`. */
export const reportedIn = (file: string, source: string): Reported => {
  const makesProblems = file.endsWith("Health.ts") || source.includes('/Health.ts"')
  if (!makesProblems && !/log(Warning|Error|Fatal)|\.warn\b/.test(source)) return { texts: [], indirect: [] }
  const { constants, nodes, sourceOf } = parse(file, source)
  const isReporter = (node: Node): boolean =>
    /^[\w.#]*(\blog(Warning|Error|Fatal)|\.warn)$/.test(sourceOf(node))
    || (makesProblems && /^(warning|error)$/.test(sourceOf(node)))
  const texts: Array<string> = []
  const indirect: Array<string> = []
  for (const node of nodes) {
    if (node.type !== "CallExpression" || ![node.callee, ...node.arguments].some(isReporter)) continue
    const callee = sourceOf(node.callee)
    // A problem has a summary for `/health`, and may have a longer text.
    const messages = /^(warning|error)$/.test(callee)
      ? node.arguments
      : [node.arguments.at(callee.endsWith(".warn") ? -1 : 0)!]
    for (const message of messages) {
      const found = isReporter(node.callee) ? textsOf(message, constants) : ["…"]
      if (found.every(hasWords)) texts.push(...found)
      else indirect.push(`${basename(file)}: ${sourceOf(node)}`)
    }
  }
  return { texts, indirect }
}

/** The sentences within the declarations, properties and calls of this name. Without a name, those of the file. */
export const sentencesIn = (file: string, source: string, name?: string): ReadonlyArray<string> => {
  const { constants, nodes, sourceOf } = parse(file, source)
  const nameOf = (node: Node): Node | undefined =>
    node.type === "VariableDeclarator" ? node.id : "key" in node ? node.key : "callee" in node ? node.callee : undefined
  const within = (node: Node): ReadonlyArray<string> => {
    if (isText(node)) return textsOf(node, constants).filter(hasWords)
    const isFragment = node.type === "VariableDeclarator" && constants.has(sourceOf(node.id))
    return isFragment ? [] : childrenOf(node).flatMap(within)
  }
  const isNamed = (node: Node): boolean => nameOf(node) !== undefined && sourceOf(nameOf(node)!) === name
  return (name === undefined ? nodes.slice(0, 1) : nodes.filter(isNamed)).flatMap(within)
}
