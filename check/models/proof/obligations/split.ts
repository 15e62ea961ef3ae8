/** Splits a goal into parts that together imply it. The parts are named after the definitions in the goal. */
import { and, conjuncts, implies, instance, symbol, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"

/** The names of the definitions that lead to the part, and its formula. */
type Part = readonly [path: readonly string[], goal: Term]

interface Context {
  readonly path: readonly string[]
  /** The premises of the implications above the goal. */
  readonly premises: readonly Term[]
  /** The number of quantifiers above the goal. */
  readonly quantifiers: number
}

const partsOf = (goal: Term, depth: number, context: Context): Part[] => {
  const { path, premises, quantifiers } = context
  const [a, b] = goal.args as [Term, Term]
  if (goal === TRUE || premises.includes(goal)) return []
  if (path.length === depth) return [[path, goal]]
  if (goal.op.startsWith(":")) return partsOf(a, depth, { ...context, path: [...path, goal.op.slice(1)] })
  switch (goal.op) {
    case "=>":
      return partsOf(b, depth, { ...context, premises: [...premises, ...conjuncts(a)] })
        .map(([name, part]) => [name, implies(a, part)])
    case "forall": {
      // Only this function uses the prefix "any", and nested quantifiers get different constants.
      const arbitrary = symbol(`any.${a.sort}.${quantifiers}`, [], a.sort)
      return partsOf(instance(goal, arbitrary), depth, { ...context, quantifiers: quantifiers + 1 })
    }
    case "and": {
      // Parts with the same path, such as those of the branches of a rule, stay together.
      const byPath = Map.groupBy(goal.args.flatMap((part) => partsOf(part, depth, context)), ([name]) => name.join())
      return [...byPath.values()].map((parts) => [parts[0]![0], and(...parts.map(([, part]) => part))])
    }
    default:
      return [[path, goal]]
  }
}

/** Unfolds at most `depth` nested definitions. A goal that is trivially true has no parts. */
export const split = (goal: Term, depth: number): Part[] =>
  partsOf(goal, depth, { path: [], premises: [], quantifiers: 0 })
