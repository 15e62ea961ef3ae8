// Transactions as operations on one map, whose linearizability is their strict serializability.
import type { Operation } from "../../linearizability/history/History.ts"
import type { Model } from "../../linearizability/history/Model.ts"
import { operationsOf, valuesRead } from "./claims.ts"
import type { Deadline } from "../history/Deadline.ts"
import { ABORTED, OPEN, READ, UNREAD } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/** Each value in `text` ends with a comma, so that an append is a concatenation. */
type Access = readonly [kind: number, key: number, text: string]

const accessesOf = (x: Operation): ReadonlyArray<Access> => x.value as ReadonlyArray<Access>

export const mapModel = ({ initial, workload }: Transactions): Model<Readonly<Record<number, string>>> => ({
  name: "map",
  init: {},
  step: (before, x) => {
    let map = before
    for (const [kind, key, text] of accessesOf(x)) {
      const current = map[key] ?? (workload === "append" ? "" : `${initial},`)
      if (kind !== READ) map = { ...map, [key]: workload === "append" ? current + text : text }
      else if (text !== current) return undefined
    }
    return map
  },
  reads: (x) => accessesOf(x).every(([kind]) => kind === READ),
  alike: (x) => JSON.stringify(x.value)
})

/**
 * One operation for each transaction that may have committed, with the transaction's number as its client.
 * Groups of keys that no transaction joins are separate objects.
 */
export const mapOperations = (history: Transactions, deadline: Deadline): ReadonlyArray<Operation> => {
  const { calls, keyCount, keys, kinds, length, outcomes, returns, values } = history
  const parents = Int32Array.from({ length: keyCount }, (_, key) => key)
  const groupOf = (key: number): number => {
    while (parents[key] !== key) {
      parents[key] = parents[parents[key]!]!
      key = parents[key]!
    }
    return key
  }
  const operations: Array<Operation> = []
  for (let t = 0; t < length; t++) {
    deadline.spend()
    const value = operationsOf(history, t).filter((i) => values.at(i) !== UNREAD).map((i): Access => {
      const numbers = kinds.at(i) === READ ? valuesRead(history, i) : [values.at(i)]
      return [kinds.at(i), keys.at(i), numbers.map((number) => `${number},`).join("")]
    })
    if (outcomes.at(t) === ABORTED || value.length === 0) continue
    for (const [, key] of value) parents[groupOf(key)] = groupOf(value[0]![1])
    const end = outcomes.at(t) === OPEN ? null : returns.at(t)
    operations.push({ client: t, op: "txn", key: "", value, output: null, call: calls.at(t), return: end })
  }
  return operations.map((x) => ({ ...x, key: String(groupOf(accessesOf(x)[0]![1])) }))
}

/** Some operations, and the writes of all that may be their sources. If the whole has an order, this part has one. */
export const withTheirWriters = (
  some: ReadonlyArray<Operation>,
  all: ReadonlyArray<Operation>
): ReadonlyArray<Operation> => {
  const reads = some.flatMap(accessesOf).filter(([kind]) => kind === READ)
  const seen = new Set(reads.flatMap(([, key, text]) => text.split(",").map((value) => `${key} ${value},`)))
  return all.flatMap((x) => {
    if (some.includes(x)) return x
    const writes = accessesOf(x).filter(([kind]) => kind !== READ)
    return writes.some(([, key, text]) => seen.has(`${key} ${text}`)) ? { ...x, value: writes } : []
  })
}
