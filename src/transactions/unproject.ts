// The checker may find an anomaly in a projection of the history, which omits some operations and list elements. An
// explanation should quote the history itself, so its claims are restated in terms of that, and checked again.
import { operationsOf, valuesRead } from "./claims.ts"
import type { Claim } from "./claims.ts"
import { WRITE } from "./Transactions.ts"
import type { Transactions } from "./Transactions.ts"

/** The fields of claims that hold numbers other than operations. */
const NOT_OPERATIONS: ReadonlySet<string> = new Set(["from", "to", "value"])

export const unprojected = (history: Transactions, projection: Transactions) => {
  const origins = new Map<number, number>()
  const isOrigin = (i: number, copy: number): boolean => {
    if (history.kinds.at(i) !== projection.kinds.at(copy)) return false
    if (history.keyName(history.keys.at(i)) !== projection.keyName(projection.keys.at(copy))) return false
    if (history.kinds.at(i) === WRITE) return history.values.at(i) === projection.values.at(copy)
    return new Set(valuesRead(projection, copy)).isSubsetOf(new Set(valuesRead(history, i)))
  }
  /** A projection keeps every transaction, and the order of its operations. */
  const originOf = (operation: number): number => {
    if (!origins.has(operation)) {
      const transaction = projection.ownerOf(operation)
      const end = history.endOf(transaction)
      let i = history.starts.at(transaction)
      for (const copy of operationsOf(projection, transaction)) {
        while (i < end - 1 && !isOrigin(i, copy)) i++
        origins.set(copy, i++)
      }
    }
    return origins.get(operation)!
  }
  return <A extends Claim>(claim: A): A => JSON.parse(JSON.stringify(claim), (field, value: unknown) =>
    typeof value === "number" && !NOT_OPERATIONS.has(field) ? originOf(value) : value) as A
}
