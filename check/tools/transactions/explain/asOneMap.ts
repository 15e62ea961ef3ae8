// Transactions as operations on one map, whose linearizability is their strict serializability.
import type { Operation } from "../../linearizability/history/History.ts"
import type { Model } from "../../linearizability/history/Model.ts"
import { operationsOf, valuesRead } from "./claims.ts"
import type { Deadline } from "../history/Deadline.ts"
import { ABORTED, OPEN, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/** Each value in `text` ends with a comma, so that an append is a concatenation. */
type Access = readonly [kind: number, key: number, text: string]

/**
 * Two more kinds of access keep a process's order in a tie. The earlier transaction stores its number under a key of
 * the process, and the later one needs at least that number there.
 */
const [SIGNAL, WAIT] = [-1, -2]

const accessesOf = (x: Operation): ReadonlyArray<Access> => x.value as ReadonlyArray<Access>

export const mapModel = ({ initial, workload }: Transactions): Model<Readonly<Record<number, string>>> => ({
  name: "map",
  init: {},
  step: (before, x) => {
    let map = before
    for (const [kind, key, text] of accessesOf(x)) {
      const current = map[key] ?? (workload === "append" ? "" : `${initial},`)
      if (kind === READ && text !== current) return undefined
      if (kind === WAIT && Number(map[key] ?? -1) < Number(text)) return undefined
      if (kind === WRITE) map = { ...map, [key]: workload === "append" ? current + text : text }
      if (kind === SIGNAL) map = { ...map, [key]: text }
    }
    return map
  },
  reads: (x) => accessesOf(x).every(([kind]) => kind === READ),
  alike: (x) => JSON.stringify(x.value)
})

/**
 * One operation for each transaction that may have committed, with the transaction's number as its client.
 * Groups of keys that no transaction or tie joins are separate objects.
 */
export const mapOperations = (history: Transactions, deadline: Deadline): ReadonlyArray<Operation> => {
  const { calls, keyCount, keys, kinds, length, outcomes, processes, returns, values } = history
  const parents = Int32Array.from({ length: keyCount }, (_, key) => key)
  const groupOf = (key: number): number => {
    while (parents[key] !== key) {
      parents[key] = parents[parents[key]!]!
      key = parents[key]!
    }
    return key
  }
  const accesses = new Map<number, Array<Access>>()
  for (let t = 0; t < length; t++) {
    deadline.spend()
    const value = operationsOf(history, t).filter((i) => values.at(i) !== UNREAD).map((i): Access => {
      const numbers = kinds.at(i) === READ ? valuesRead(history, i) : [values.at(i)]
      return [kinds.at(i), keys.at(i), numbers.map((number) => `${number},`).join("")]
    })
    if (outcomes.at(t) === ABORTED || value.length === 0) continue
    for (const [, key] of value) parents[groupOf(key)] = groupOf(value[0]![1])
    accesses.set(t, value)
  }
  const groupOfTransaction = (t: number): number => groupOf(accesses.get(t)![0]![1])
  history.ties((t) => accesses.has(t), (before, t) => {
    const key = keyCount + (processes.at(t) >>> 0)
    accesses.get(before)!.push([SIGNAL, key, String(before)])
    accesses.get(t)!.push([WAIT, key, String(before)])
    parents[groupOfTransaction(t)] = groupOfTransaction(before)
  })
  return Array.from(accesses, ([t, value]) => {
    const [key, end] = [String(groupOfTransaction(t)), outcomes.at(t) === OPEN ? null : returns.at(t)]
    return { client: t, op: "txn", key, value, output: null, call: calls.at(t), return: end }
  })
}

/** Some operations, and the writes of all that may be their sources. If the whole has an order, this part has one. */
export const withTheirWriters = (
  some: ReadonlyArray<Operation>,
  all: ReadonlyArray<Operation>
): ReadonlyArray<Operation> => {
  const reads = some.flatMap(accessesOf).filter(([kind]) => kind === READ)
  const seen = new Set(reads.flatMap(([, key, text]) => text.split(",").map((value) => `${key} ${value},`)))
  const part = all.flatMap((x) => {
    if (some.includes(x)) return x
    const others = accessesOf(x).filter(([kind]) => kind !== READ)
    return others.some(([, key, text]) => seen.has(`${key} ${text}`)) ? { ...x, value: others } : []
  })
  const present = new Set(part.map(({ client }) => String(client)))
  return part.map((x) => ({
    ...x,
    value: accessesOf(x).filter(([kind, , text]) => kind !== WAIT || present.has(text))
  }))
}
