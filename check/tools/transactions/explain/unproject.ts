// The checker may find an anomaly in a projection of the history, which omits some operations and list elements. An
// explanation should quote the history itself, so its claims are restated in terms of that, and checked again.
import { operationsOf, valuesRead } from "./claims.ts"
import type { Claim } from "./claims.ts"
import { WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/** The fields of claims that hold numbers other than operations. */
const NOT_OPERATIONS: ReadonlySet<string> = new Set(["from", "to", "value"])

const readCount = (history: Transactions, transaction: number): number =>
  operationsOf(history, transaction).filter((i) => history.kinds.at(i) !== WRITE).length

/** A function that restates claims about `projection` as claims about `history`. */
export const unprojected = (history: Transactions, projection: Transactions): <A extends Claim>(claim: A) => A => {
  const origins = new Map<number, number>()
  /** A projection that drops reads of a transaction keeps its other reads whole. */
  const isOrigin = (i: number, copy: number, dropsReads: boolean): boolean => {
    if (history.kinds.at(i) !== projection.kinds.at(copy)) return false
    if (history.keyName(history.keys.at(i)) !== projection.keyName(projection.keys.at(copy))) return false
    if (history.kinds.at(i) === WRITE) return history.values.at(i) === projection.values.at(copy)
    return !dropsReads || valuesRead(projection, copy).join() === valuesRead(history, i).join()
  }
  /** A projection keeps every transaction, and the order of its operations. */
  const originOf = (operation: number): number => {
    if (!origins.has(operation)) {
      const transaction = projection.ownerOf(operation)
      const dropsReads = readCount(projection, transaction) < readCount(history, transaction)
      let i = history.starts.at(transaction)
      for (const copy of operationsOf(projection, transaction)) {
        while (i < history.endOf(transaction) - 1 && !isOrigin(i, copy, dropsReads)) i++
        origins.set(copy, i++)
      }
    }
    return origins.get(operation)!
  }
  return <A extends Claim>(claim: A): A =>
    JSON.parse(
      JSON.stringify(claim),
      (field, value: unknown) => typeof value === "number" && !NOT_OPERATIONS.has(field) ? originOf(value) : value
    ) as A
}
