/** The length of a list that is read as a set. The proof knows only whether it is 0, and whether it is a majority. */
import { and, ite, not, number, some, valueOf } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asGroup, condition } from "../symbolic/index.ts"
import type { Sets } from "../symbolic/index.ts"
import { isEmpty, repeatsIn } from "./lists.ts"
import { refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"
import { Count, hasSort } from "./values.ts"
import type { Context, Datum } from "./values.ts"

const reason = "this way to count is not supported"

const forms = new Set(["n * 2", "n / 2", "n / 2 floor", "n / 2 floor + 1"])

/** The count after one more operation, such as `* 2`. */
export const transformed = ({ form, set }: Count, operation: string, node: AnyNode): Count =>
  forms.has(`${form} ${operation}`) ? new Count(set, `${form} ${operation}`) : refuse(node, reason)

/** A sum, product or quotient of a count and a constant. */
export const withConstant = (a: Datum, operator: string, b: Datum, node: AnyNode): Count => {
  const [count, constant]: [Datum, Datum] = a instanceof Count || !["+", "*"].includes(operator) ? [a, b] : [b, a]
  if (!(count instanceof Count) || !hasSort(constant, "Int")) refuse(node, reason)
  return transformed(count, `${operator} ${valueOf(constant)}`, node)
}

/** `2 * part.length > whole.length`. The result is unknown unless `part` is a subset, without duplicates. */
const isMajority = (part: Sets, whole: Sets, { reader }: Context): Term =>
  ite(
    and(not(repeatsIn(part)), not(repeatsIn(whole)), condition(part.all(whole.has))),
    reader.tla.call("Majority", part, whole) as Term,
    some("counted", "Bool", [asGroup(part), asGroup(whole)])
  )

const isLength = (datum: Datum): datum is Count => datum instanceof Count && datum.form === "n"

/** `a > b`. */
export const exceeds = (a: Datum, b: Datum, node: AnyNode, context: Context): Term => {
  if (isLength(a) && b === number(0)) return not(isEmpty(a.set))
  if (a === number(1) && isLength(b)) return isEmpty(b.set)
  if (!(a instanceof Count && b instanceof Count)) refuse(node, reason)
  const comparison = `${a.form} > ${b.form}`
  if (["n * 2 > n", "n > n / 2", "n > n / 2 floor"].includes(comparison)) return isMajority(a.set, b.set, context)
  return comparison === "n / 2 floor + 1 > n" ? not(isMajority(b.set, a.set, context)) : refuse(node, reason)
}

/** `a === b`. */
export const equals = (a: Datum, b: Datum, node: AnyNode): Term => {
  const [count, other]: [Datum, Datum] = isLength(a) ? [a, b] : [b, a]
  return isLength(count) && other === number(0) ? isEmpty(count.set) : refuse(node, reason)
}
