// What a history in Lockstep's own format leaves open: omitted fields, and whether 7 is "7". The history is accepted if
// it has only one meaning.
import { FAILED, HistoryError, isAnswered } from "../../history/History.ts"
import type { History } from "../../history/History.ts"
import type { Model } from "../../history/Model.ts"
import type { Read } from "./Format.ts"

type Field = "client" | "key" | "value" | "output"

/** For these operations, an omitted field may stand for null, 0, "" or false, or may have been forgotten. */
const needing = {
  value: ["write", "put", "append", "cas", "add", "remove", "contains", "enq", "broadcast", "echo"],
  output: ["read", "get", "deq", "contains", "cas", "tryacquire", "generate", "echo"]
}

/** The only answer that these operations have, unless the file shows others. */
const grants = ["acquire", "release"]

const OMITEMPTY = `(Go's omitempty drops 0, "" and false)`
const NO_CLIENTS = 'no operation has a "client": each counts as a client of its own'
const ALL_FAILED = 'every operation has "applied":false, so none took effect; if that is a zero value, write null'

/** Collects the rows of one history that lack a field. The reader stores null for them, and "" for a key. */
export class Omissions {
  readonly #rows: Record<Field, Array<number>> = { client: [], key: [], value: [], output: [] }

  add(field: Field, row: number): void {
    this.#rows[field].push(row)
  }

  /** Completes the history. Throws a `HistoryError` if an omission is ambiguous. */
  resolve(history: History, file: string): Pick<Read, "history" | "hasProcesses" | "notes"> {
    const { clients, length, lines, opNames, ops, outputs, texts, values } = history
    const refusal = (row: number, field: Field, why: string): HistoryError =>
      new HistoryError({ file, line: lines[row]!, reason: `${opNames[ops[row]!]} has no "${field}", ${why}` })
    for (const field of ["client", "key"] as const) {
      const rows = this.#rows[field]
      if (rows.length > 0 && rows.length < length) {
        throw refusal(rows[0]!, field, `but other operations have one; write it in every operation ${OMITEMPTY}`)
      }
    }
    if (history.keyNames.some((name) => typeof name !== "string")) {
      refuseTwoForms(history, file, "key", history.keys, history.keyNames.entries())
      Object.assign(history, { keyNames: history.keyNames.map(String) })
    }
    if (history.clientNames.size > 0) {
      const names = new Set(clients).values().map((client) => [client, history.clientName(client)] as const)
      refuseTwoForms(history, file, "client", clients, names)
    }
    const answered = this.#rows.output.filter((row) => isAnswered(history, row))
    for (const [field, rows, column] of [["value", this.#rows.value, values], ["output", answered, outputs]] as const) {
      if (rows.length === 0) continue
      const isNeeded = opNames.map((op) => needing[field].includes(op))
      for (let row = 0; row < length; row++) if (column[row] !== 0) isNeeded[ops[row]!] = true
      const row = rows.find((one) => isNeeded[ops[one]!])
      if (row !== undefined)
        throw refusal(row, field, `which could mean several things; for null, write "${field}":null ${OMITEMPTY}`)
    }
    for (const row of answered) if (grants.includes(opNames[ops[row]!]!)) outputs[row] = texts.of(true)
    const notes = length > 0 && history.returns.every((returned) => returned === FAILED) ? [ALL_FAILED] : []
    if (this.#rows.client.length === 0) return notes.length === 0 ? { history } : { history, notes }
    for (let row = 0; row < length; row++) clients[row] = row
    return { history, hasProcesses: false, notes: [...notes, NO_CLIENTS] }
  }
}

/** Throws if 7 and "7" are both among `names`. Taken for one or for two, they could each give a wrong verdict. */
const refuseTwoForms = (
  { lines }: History,
  file: string,
  field: "key" | "client",
  column: Int32Array,
  names: Iterable<readonly [id: number, name: string | number]>
): void => {
  const all = [...names]
  const numbers = new Map(all.filter(([, name]) => typeof name === "number").map(([id, name]) => [String(name), id]))
  const twin = all.find(([, name]) => typeof name === "string" && numbers.has(name))
  if (twin === undefined) return
  const [id, name] = twin
  const line = lines[Math.max(column.indexOf(id), column.indexOf(numbers.get(String(name))!))]!
  const reason = `the ${field} ${name} is written both as a number and as a string; write each ${field} in one way`
  throw new HistoryError({ file, line, reason })
}

/** The linearizability of these models, and the property of these workloads, do not depend on who runs an operation. */
const anonymous = [
  ["register", "cas", "versioned", "kv", "kv-empty", "versioned-kv", "set", "counter", "queue", "unordered-queue"],
  ["mutex", "shard", "bank", "bank-overdraft", "unique-ids", "echo"]
].flat()

/** What needs the clients of a history, in words; `undefined` if nothing does. */
export const needOfClients = (
  { name }: Model,
  options: { readonly consistency?: string | undefined; readonly asTransactions?: boolean | undefined }
): string | undefined => {
  if (options.consistency === "sequential") return "--consistency sequential"
  if (options.asTransactions === true) return "--level"
  return anonymous.includes(name) ? undefined : `model ${name}`
}
