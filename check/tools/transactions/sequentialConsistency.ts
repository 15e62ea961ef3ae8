// Decides sequential consistency with the isolation checker. If each operation on a register is a transaction, a serial
// order that keeps each session's order is a sequentially consistent one.
import type { CheckOptions } from "../linearizability/check/check.ts"
import { describeCall } from "../linearizability/history/describe.ts"
import type { History, Operation } from "../linearizability/history/History.ts"
import type { Model } from "../linearizability/history/Model.ts"
import { withLabels } from "../linearizability/history/reportLabels.ts"
import { canonical } from "../linearizability/history/Texts.ts"
import type { Json } from "../linearizability/history/Texts.ts"
import { kv, kvEmpty } from "../linearizability/models/kv.ts"
import { cas, register } from "../linearizability/models/register.ts"
import type { SequentialVerdict } from "../linearizability/weaker/promises.ts"
import { keyText, ValueLabels } from "../pages/ValueLabels.ts"
import type { ExplainedAnomaly } from "./explain/explain.ts"
import type { MicroOperation, Transaction } from "./input/Transaction.ts"
import { verifyTransactions } from "./verifyTransactions.ts"

/** An operation, with the steps of its transaction. */
interface Converted extends Operation {
  readonly row: number
  readonly steps: ReadonlyArray<MicroOperation>
}

/** The maximum number of operations that a reason names. */
const NAMED = 8

/** Returns `undefined` if the two questions differ for this history, or if the isolation checker is undecided. */
export const decideSequential = (
  history: History,
  model: Model,
  { memoryBytes, timeoutMs = Infinity }: CheckOptions = {}
): SequentialVerdict | undefined => {
  const deadline = performance.now() + timeoutMs
  const operations = converted(history, model)
  if (operations === undefined || operations.length === 0 || !hasSessions(operations)) return undefined
  const transactions = operations.map(transactionOf)
  const { anomalies, verdict } = verifyTransactions(transactions, "strong-session-serializable", deadline, memoryBytes)
  if (verdict === "unknown") return undefined
  if (verdict === "ok") return { verdict }
  return { verdict, reason: withLabels(new ValueLabels(), () => reasonFor(anomalies[0], operations, history)) }
}

/**
 * The operations that took effect, in the order of their calls. Values become their canonical texts, so that none is
 * taken for a list, and the initial value becomes null. `undefined` unless each read identifies its write.
 */
const converted = (history: History, model: Model): ReadonlyArray<Converted> | undefined => {
  const isRegister = [register, cas, kv, kvEmpty].some(({ step }) => step === model.step)
  if (!isRegister || model.partition !== undefined) return undefined
  const valueOf = (value: Json): Json => (canonical(value) === model.init ? null : canonical(value))
  const stepsOf = ({ key, op, output, value }: Operation): ReadonlyArray<MicroOperation> | undefined => {
    if (op === "read" || op === "get") return [["r", key, valueOf(output)]]
    if (op === "write" || op === "put") return [["w", key, valueOf(value)]]
    // A compare-and-set that did not return true has read no known value.
    if (op !== "cas" || output !== true) return undefined
    const [from, to] = (value as ReadonlyArray<Json>).map((v) =>
      valueOf(v ?? (model.step === kvEmpty.step ? "" : null))
    )
    return [["r", key, from!], ["w", key, to!]]
  }
  const all: Array<Converted> = []
  const [read, written] = [new Set<string>(), new Set<string>()]
  for (const [row, x] of history.operations().entries()) {
    if (x.applied === false || (x.return === null && (x.op === "read" || x.op === "get"))) continue
    const steps = stepsOf(x)
    if (steps === undefined) return undefined
    for (const step of steps) {
      if (step[0] === "r") read.add(versionOf(step))
      else if (step[2] === null || written.has(versionOf(step))) return undefined
      else written.add(versionOf(step))
    }
    all.push({ ...x, row, steps })
  }
  // A write of unknown outcome took effect if it was read. Otherwise it can come last, where it changes no result.
  return all.filter((x) => x.return !== null || read.has(versionOf(x.steps[0]!))).sort((x, y) => x.call - y.call)
}

const versionOf = ([, key, value]: MicroOperation): string => canonical([key, value])

/** Whether each operation returned before its client's next one began. Otherwise the two may come in either order. */
const hasSessions = (operations: ReadonlyArray<Operation>): boolean =>
  Map.groupBy(operations, ({ client }) => client).values()
    .every((own) => own.every((x, k) => k === 0 || (own[k - 1]!.return ?? Infinity) <= x.call))

/** An operation without a reply is here only because it was read, so it counts as committed. */
const transactionOf = ({ call, client, return: end, steps }: Converted): Transaction => ({
  client,
  operations: steps,
  call,
  return: end ?? Infinity
})

const reasonFor = (
  anomaly: ExplainedAnomaly | undefined,
  operations: ReadonlyArray<Converted>,
  history: History
): string => {
  const noOrder = "no order of all operations keeps each client's own"
  // Such a cycle refutes only one order of the writes, so its operations may be innocent.
  if (anomaly === undefined || anomaly.isOneOfMany) return noOrder
  // The line of a transaction is its position, from 1.
  const involved = anomaly.transactions.map(({ line }) => line - 1).sort((a, b) => a - b).map((n) => {
    const x = operations[n]!
    const line = history.lines[x.row]!
    const place = `${x.key === "" ? "" : ` on ${keyText(x.key)}`}${line === 0 ? "" : ` (line ${line})`}`
    return `client ${history.clientName(x.client)}'s ${describeCall(x)}${place}`
  })
  const more = involved.length > NAMED ? ` and ${involved.length - NAMED} more` : ""
  return `${noOrder}; the conflict involves ${involved.slice(0, NAMED).join(", ")}${more}`
}
