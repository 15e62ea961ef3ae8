// The kafka workload of Maelstrom and Jepsen: clients send messages to append-only logs, and poll them by offset.
import type { History, Operation } from "../history/History.ts"
import { anomaliesOf, hasOnKey, unpolled } from "./kafkaAnomalies.ts"
import type { Anomaly } from "./kafkaAnomalies.ts"
import { runOf } from "./kafkaLogs.ts"
import type { Run } from "./kafkaLogs.ts"
import { hasSteps, kafkaOperations, stepsOf } from "./kafkaSteps.ts"
import { isAnswered, mention, named } from "./Workload.ts"
import type { Judgement, Workload } from "./Workload.ts"

/** Reports the first anomaly of each kind: one as the reason, the others as notes. */
const judge = (history: History, rows: ReadonlyArray<number>): Judgement => {
  const run = runOf(history, rows)
  const again = run.sent.find((send) => run.logs.get(send.key)!.sends.get(send.message) !== send)
  if (again !== undefined) {
    const reason = `${mention(history, again.row)} sends message ${again.message} to key ${again.key} again, `
      + "but the check needs distinct messages on each key"
    return { verdict: "unknown", reason }
  }
  const kinds = new Map<string, { readonly first: Anomaly; count: number }>()
  for (const anomaly of anomaliesOf(run)) {
    if (!kinds.has(anomaly.name)) kinds.set(anomaly.name, { first: anomaly, count: 0 })
    kinds.get(anomaly.name)!.count++
  }
  const [reason, ...notes] = [...kinds].map(([name, { count, first }]) =>
    `${name}${count === 1 ? "" : ` (the first of ${count})`}: ${first.sentence()}`
  )
  if (reason !== undefined) return { verdict: "illegal", reason, rows: [...kinds.values()][0]!.first.rows, notes }
  const lack = lackOf(run, rows)
  return lack === undefined ? { verdict: "ok" } : { verdict: "unknown", reason: lack }
}

/** Why a run without anomalies is no pass, or `undefined`. */
const lackOf = (run: Run, rows: ReadonlyArray<number>): string | undefined => {
  const { history, polled, sent, unrecorded: [blank] } = run
  if (blank !== undefined) {
    return `${mention(history, blank)} succeeded, but its result is not recorded; `
      + "Maelstrom writes the results of the final polls only to history.txt"
  }
  if (!sent.some(({ row }) => isAnswered(history, row))) return "no send was acknowledged"
  if (polled.length === 0) return "no poll returned a message"
  const [unseen, ...more] = unpolled(run)
  if (unseen !== undefined) {
    return `${hasOnKey(history, unseen)}, which no poll returned${
      more.length === 0 ? "" : ` (like ${more.length} more)`
    }, `
      + "and no final poll reached the end of that log"
  }
  const futile = ["send", "poll", "txn", "assign", "subscribe"].find((op) => {
    const tried = named(history, rows, op)
    return tried.length > 0 && !tried.some((row) => isAnswered(history, row))
  })
  return futile && `no ${futile} succeeded`
}

/** A key and a message, for each send so far. */
type Sent = ReadonlyArray<string>

/** The sequential object has no offsets and no positions: a poll returns only messages that were sent before. */
const step = (before: Sent, x: Operation): Sent | undefined => {
  if (!hasSteps(x.op)) return before
  const steps = stepsOf(x.value, x.return === null ? null : x.output, 0)
  if (steps?.polls.flat().every(({ key, message }) => before.includes(`${key} ${message}`)) !== true) return undefined
  return [...before, ...steps.sent.map(({ key, message }) => `${key} ${message}`)].sort()
}

/**
 * Each key has one log, on which all replies agree. Each client sends and polls in the order of that log, polls skip
 * nothing, and every acknowledged message is polled.
 */
export const kafka: Workload<Sent> = {
  name: "kafka",
  promise: "log consistency",
  operations: kafkaOperations,
  init: [],
  step,
  judge
}

/** Are all operations those of this workload? The name `txn` alone does not tell. */
export const isKafka = ({ opNames, texts, values }: History): boolean =>
  opNames.length > 0 && opNames.every((op) => Object.hasOwn(kafkaOperations, op))
  && (opNames.some((op) => op !== "txn") || kafkaOperations["txn"]!.value.accepts(texts.json(values[0]!)))
