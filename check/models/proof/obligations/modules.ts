/** Loads the modules of a proof, and reads the lists that they define. */
import { importsOf } from "../../../tools/protocol/spec/readable.ts"
import { Modules, operandsOf, refuse } from "../tla/index.ts"
import type { Definition, Node } from "../tla/index.ts"
import type { Sources } from "./Obligation.ts"

/** The modules in spec/proof that prove Raft's safety. */
export const safetyModules: readonly string[] = ["Logs", "Abstract", "Link", "Safety"]

/** All modules in spec/proof that another one extends. */
export const proofModules: readonly string[] = [
  ...safetyModules,
  "Reads",
  "Served",
  "Folds",
  "Tails",
  "Issuing",
  "Once",
  "Swaps",
  "Decisions",
  "OneStore"
]

const standardModules = new Set(["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"])

/** The texts, by path, of a module in spec/proof and of all that it extends. `own` lists the modules in spec/proof. */
export const textsOf = (sources: Sources, root = "Safety", own = safetyModules): Record<string, string> => {
  const texts: Record<string, string> = {}
  const names = new Set([root])
  for (const name of names) {
    const path = own.includes(name) ? `spec/proof/${name}.tla` : `spec/${name}.tla`
    texts[path] = sources.read(path)
    const extended = importsOf(texts[path], { instances: false })
    for (const { text } of extended) if (!standardModules.has(text)) names.add(text)
  }
  return texts
}

export const modulesOf = (sources: Sources): Modules => new Modules(textsOf(sources))

export const definitionIn = (modules: Modules, name: string): Definition =>
  modules.get(name) ?? refuse(`${name} is not defined`)

/** The operands of a chain of `/\` or `\/`. */
export const chainOf = (node: Node, operator: "/\\" | "\\/"): Node[] =>
  operandsOf(node, operator)?.flatMap((operand) => chainOf(operand, operator)) ?? [node]

/** Whether the node is the name alone. */
export const isName = (node: Node | undefined, name: string): boolean => operandsOf(node, name)?.length === 0

/** The name of the operator, if the node applies one to exactly these names. */
export const appliedTo = (node: Node | undefined, names: readonly string[]): string | undefined =>
  node?.t === "call" && node.args.length === names.length && names.every((name, n) => isName(node.args[n], name))
    ? node.name
    : undefined

/** The names in a definition such as `Invariant(A) == OneVote(A) /\ VotesArePast(A)`. Any other form is refused. */
export const listed = (modules: Modules, list: string): string[] => {
  const { body, params } = definitionIn(modules, list)
  return chainOf(body, "/\\").map((node) => {
    const name = appliedTo(node, params) ?? refuse(`each conjunct of ${list} must name one definition`, node)
    return modules.placeOf(name) === undefined ? refuse(`${name} is not defined`, node) : name
  })
}

/** The axioms without and with indexes, and the parts of the invariant. */
export const namesOf = (modules: Modules): Record<"order" | "indexes" | "invariant", string[]> => ({
  order: listed(modules, "OrderAxioms"),
  indexes: listed(modules, "IndexAxioms"),
  invariant: listed(modules, "Invariant")
})
