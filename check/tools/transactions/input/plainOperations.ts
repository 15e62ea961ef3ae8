// Plain operations as transactions: each is a transaction of one step, and a compare-and-set one of two. The operations
// come from the reader of plain histories, so they mean the same with and without transactions beside them.
import { adapt } from "../../linearizability/files/adaptToModel.ts"
import type { Read } from "../../linearizability/files/formats/Format.ts"
import { HistoryError } from "../../linearizability/history/History.ts"
import type { ClientNames, History, Operation } from "../../linearizability/history/History.ts"
import type { Json } from "../../linearizability/history/Texts.ts"
import { canonical } from "../../linearizability/history/Texts.ts"
import type { MicroOperation } from "./Transaction.ts"
import { ABORTED, COMMITTED, OPEN } from "../history/Transactions.ts"

export interface PlainTransaction {
  readonly client: number
  readonly line: number
  readonly call: number
  /** `undefined` if the outcome is OPEN. */
  readonly returned: number | undefined
  readonly outcome: number
  readonly steps: ReadonlyArray<MicroOperation>
  /** A compare-and-set that answered false: it is aborted, and claims that the register held another value. */
  readonly isMismatch: boolean
}

export interface PlainTransactions {
  readonly transactions: ReadonlyArray<PlainTransaction>
  readonly processNames: ClientNames
  readonly notes: ReadonlyArray<string>
}

const names: Readonly<Record<string, MicroOperation[0] | "cas">> = {
  read: "r",
  get: "r",
  write: "w",
  put: "w",
  append: "append",
  cas: "cas"
}

/** Throws a `HistoryError` at the first operation that no transaction can have. `only`: the one key that counts. */
export const plainTransactions = (
  { history: whole, keyForms, model, usual }: Read,
  file: string,
  only?: string
): PlainTransactions => {
  const notes = adapt(whole, usual, { operations: {} })
  const history = only === undefined ? whole : whole.onKey(only)
  if (history === undefined) return { transactions: [], processNames: whole.clientNames, notes }
  const { clients, processNames } = sessionsOf(history)
  const transactions = Array.from({ length: history.length }, (_, row): PlainTransaction => {
    const [x, line] = [history.operation(row), history.lines[row]!]
    const steps = model === "versioned"
      ? "a register with versions is no object of a transaction"
      : stepsOf(x, keyForms?.get(x.key) ?? x.key)
    if (typeof steps === "string") throw new HistoryError({ file, line, reason: steps })
    const isMismatch = x.op === "cas" && x.output === false
    const outcome = x.applied === false || isMismatch ? ABORTED : x.return === null ? OPEN : COMMITTED
    const returned = outcome === OPEN ? undefined : x.return ?? x.call
    return { client: clients[row]!, line, call: x.call, returned, outcome, steps, isMismatch }
  })
  return { transactions, processNames, notes }
}

/** The steps of an operation, or the reason why it has none. */
const stepsOf = (
  { op, output, return: returned, value }: Operation,
  key: Json
): ReadonlyArray<MicroOperation> | string => {
  const name = Object.hasOwn(names, op) ? names[op]! : undefined
  if (name === undefined) {
    const known = Object.keys(names).join(", ")
    return `${JSON.stringify(op)} is neither a transaction (txn) nor a plain operation that one can have: ${known}`
  }
  if (name === "r") return [[name, key, output]]
  const isUsual = name === "cas" ? returned === null || typeof output === "boolean" : output === null
  if (!isUsual) return `${op} answers ${canonical(output)}, which no step of a transaction does`
  if (name !== "cas") return [[name, key, value]]
  if (!Array.isArray(value) || value.length !== 2) {
    return `${canonical(value)} is no compare-and-set: expected [from to]`
  }
  return [["r", key, value[0] as Json], ["w", key, value[1] as Json]]
}

/** A session runs one transaction at a time, so an operation that overlaps its client's next gets a new session. */
const sessionsOf = (history: History): { readonly clients: Int32Array; readonly processNames: ClientNames } => {
  const { calls, clientNames, returns } = history
  const clients = history.clients.slice()
  const processNames = new Map(clientNames)
  const taken = new Set(clients)
  const last = new Map<number, number>()
  let free = -1
  for (const row of Array.from(calls.keys()).sort((a, b) => calls[a]! - calls[b]!)) {
    const client = history.clients[row]!
    const before = last.get(client)
    last.set(client, row)
    if (before === undefined || history.operation(before).return === null || returns[before]! <= calls[row]!) continue
    while (taken.has(free)) free--
    processNames.set(free, history.clientName(client))
    clients[before] = free--
  }
  return { clients, processNames }
}
