/** The numbers in the text of a trusted function. Each may be a threshold, so the tests must go beyond it. */
import { Program } from "./Program.ts"
import type { Sources } from "./Program.ts"
import { checkPurity } from "./purity.ts"
import { childrenOf, nameOf, refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"
import { helperAs, trustedAs } from "./trusted.ts"
import type { Helper } from "./trusted.ts"

/** The tests take quadratic time in the number of servers. */
const largest = 2048

const operations = new Map<string, (a: number, b: number) => number>([
  ["+", (a, b) => a + b],
  ["-", (a, b) => a - b],
  ["*", (a, b) => a * b],
  ["/", (a, b) => a / b],
  ["**", (a, b) => a ** b],
  ["<<", (a, b) => a * 2 ** b]
])

/** Adds the size of each literal and constant expression in the node to `found`. Returns the node's value, or NaN. */
const collect = (node: AnyNode, program: Program, locals: Map<string, number>, found: Set<number>): number => {
  const note = (value: number): number => {
    // A factor of 0.001 is a divisor of 1,000.
    const size = value === 0 ? 0 : Math.ceil(Math.max(Math.abs(value), 1 / Math.abs(value)))
    if (size > largest) refuse(node, `a trusted function cannot be tested beyond ${size}: the limit is ${largest}`)
    if (size > 1) found.add(size)
    return value
  }
  const [a = NaN, b = NaN] = childrenOf(node).map((child) => collect(child, program, locals, found))
  switch (node.type) {
    case "Literal":
      return note(Number(node.value))
    case "UnaryExpression":
      return node.operator === "-" ? -a : a
    case "BinaryExpression":
      if ([">>", ">>>"].includes(node.operator)) note(2 ** b)
      return note(operations.get(node.operator)?.(a, b) ?? NaN)
    case "VariableDeclarator":
    case "AssignmentPattern":
      locals.set(nameOf(childrenOf(node)[0]) ?? "", b)
      return NaN
    default: {
      if (node.type === "Identifier" && locals.has(node.name)) return locals.get(node.name)!
      const value = program.resolve(node)?.value
      const isNumeric = value !== undefined && /^(Literal|Identifier|(Unary|Binary)Expression)$/.test(value.type)
      return isNumeric ? collect(value, program, new Map(), found) : NaN
    }
  }
}

/**
 * The numbers above 1, in rising order, in a helper and in all unproved code that it uses. A proved helper has none.
 * Throws `Untranslatable` for a number that is too large to test.
 */
export const numbersIn = (sources: Sources, { module, name }: Helper): ReadonlyArray<number> => {
  const program = new Program(sources, [module])
  const reached = new Set([program.definitions.get(`${module}.${name}`)!])
  const references = checkPurity(program, reached)
  const found = new Set<number>()
  for (const definition of reached) {
    if (helperAs(definition.id) && !trustedAs(definition.id)) continue
    collect(definition.value, program, new Map(), found)
    for (const used of references.get(definition)!) reached.add(used)
  }
  return [...found].toSorted((a, b) => a - b)
}
