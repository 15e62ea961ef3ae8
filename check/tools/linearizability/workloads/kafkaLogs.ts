// What a history of the kafka workload tells about its logs: who sent and polled each message, and at which offset.
import type { History } from "../history/History.ts"
import { stepsIn } from "./kafkaSteps.ts"
import type { Entry, Polled, Steps } from "./kafkaSteps.ts"

/** Each map has the first entry that tells its fact. */
export interface Log {
  /** By message. Failed sends are included. */
  readonly sends: Map<string, Entry>
  /** By message. */
  readonly polls: Map<string, Polled>
  readonly byMessage: Map<string, Polled>
  readonly byOffset: Map<number, Polled>
  /** For each known offset, the entry at the next one. */
  readonly next: Map<number, Polled>
  /** The polled entry with the highest offset. */
  highest?: Polled
}

export interface Run {
  readonly history: History
  /** By row, in the order of the calls. */
  readonly steps: ReadonlyMap<number, Steps>
  /** The rows of each client, in the order of the calls. */
  readonly sessions: ReadonlyArray<ReadonlyArray<number>>
  readonly sent: ReadonlyArray<Entry>
  readonly polled: ReadonlyArray<Polled>
  /** All entries, sent or polled, that have an offset. */
  readonly placed: ReadonlyArray<Polled>
  /** The rows of the polls that succeeded, but whose results are not recorded. */
  readonly unrecorded: ReadonlyArray<number>
  /** By key. */
  readonly logs: ReadonlyMap<string, Log>
}

export const runOf = (history: History, rows: ReadonlyArray<number>): Run => {
  const steps = new Map(rows.map((row) => [row, stepsIn(history, row)]))
  const sent = [...steps.values()].flatMap((x) => x.sent)
  const polled = [...steps.values()].flatMap((x) => x.polls.flat())
  const placed = [...sent.filter((x): x is Polled => x.offset !== undefined), ...polled]
  const logs = new Map<string, Log>()
  const logOf = ({ key }: Entry): Log => {
    if (!logs.has(key)) {
      logs.set(key, { sends: new Map(), polls: new Map(), byMessage: new Map(), byOffset: new Map(), next: new Map() })
    }
    return logs.get(key)!
  }
  for (const entry of sent) logOf(entry).sends.getOrInsert(entry.message, entry)
  for (const entry of polled) {
    const log = logOf(entry)
    log.polls.getOrInsert(entry.message, entry)
    if (entry.offset > (log.highest?.offset ?? -Infinity)) log.highest = entry
  }
  for (const entry of placed) {
    const { byMessage, byOffset } = logOf(entry)
    byMessage.getOrInsert(entry.message, entry)
    byOffset.getOrInsert(entry.offset, entry)
  }
  for (const { byOffset, next } of logs.values()) {
    const sorted = [...byOffset.values()].sort((a, b) => a.offset - b.offset)
    for (let i = 1; i < sorted.length; i++) next.set(sorted[i - 1]!.offset, sorted[i]!)
  }
  const sessions = [...Map.groupBy(rows, (row) => history.clients[row]!).values()]
  const unrecorded = rows.filter((row) => steps.get(row)!.lacksResult === true)
  return { history, steps, sessions, sent, polled, placed, unrecorded, logs }
}
