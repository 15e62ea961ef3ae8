// The kafka workload of Maelstrom and Jepsen: clients send messages to append-only logs, and poll them by offset.
import { labelled } from "../history/reportLabels.ts"
import { keyText } from "../../pages/ValueLabels.ts"
import { isAnswered } from "../history/History.ts"
import type { History, Operation } from "../history/History.ts"
import { anomaliesOf, hasOnKey, unpolled } from "./kafkaAnomalies.ts"
import type { Anomaly } from "./kafkaAnomalies.ts"
import { runOf } from "./kafkaLogs.ts"
import type { Run } from "./kafkaLogs.ts"
import { hasSteps, kafkaOperations, stepsOf } from "./kafkaSteps.ts"
import { mention, named } from "./Workload.ts"
import type { Judgement, Workload } from "./Workload.ts"

/** Reports the first anomaly of each kind: one as the reason, the others as notes. */
const judge = (history: History, rows: ReadonlyArray<number>): Judgement => {
  const run = runOf(history, rows)
  const again = run.sent.find((send) => run.logs.get(send.key)!.sends.get(send.message) !== send)
  if (again !== undefined) {
    const reason =
      `${mention(history, again.row)} sends message ${labelled(again.message)} to key ${keyText(again.key)} again, `
      + "but the check needs distinct messages on each key"
    return { verdict: "unknown", reason }
  }
  const kinds = new Map<string, { readonly first: Anomaly; count: number }>()
  for (const anomaly of anomaliesOf(run)) kinds.getOrInsert(anomaly.name, { first: anomaly, count: 0 }).count++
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
 * Log consistency: each key has one log, possibly with unused offsets, with these rules (and anomalies).
 *
 * - Every offset in a reply agrees with the log, which has each message at most once (two messages at one offset,
 *   duplicate message).
 * - The log has only messages whose send did not fail (unsent message, aborted read).
 * - In some order that respects real time, each message is sent before it is polled (future read, circular read).
 * - A client's sends to a key have increasing offsets, unlike in Maelstrom also across an `assign` (nonmonotonic send).
 * - A client polls consecutive messages (nonmonotonic poll, skipped message).
 * - An acknowledged message is polled if a later one is, or if a final poll returns nothing of its key (lost message,
 *   unseen message). A final poll is the last operation of a client to which the key is assigned, after all sends.
 *
 * Polls may be stale, and the sends of different clients need not follow real time. A client may poll from any offset
 * after an `assign` without the key and, while it is subscribed, in each poll. A crash or an unknown outcome ends both
 * rules about a client's order. Offsets and messages in an `:info` or `:fail` event are ignored, and committed offsets
 * are not in the history.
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
