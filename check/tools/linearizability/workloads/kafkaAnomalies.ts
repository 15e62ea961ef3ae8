// The ways in which a history can violate the kafka workload. Each function finds those of one rule.
import { labelled } from "../history/reportLabels.ts"
import { keyText } from "../../pages/ValueLabels.ts"
import { FAILED, isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Json } from "../history/Texts.ts"
import type { Run } from "./kafkaLogs.ts"
import { keyName } from "./kafkaSteps.ts"
import type { Entry, Polled } from "./kafkaSteps.ts"
import { mention } from "./Workload.ts"

export interface Anomaly {
  readonly name: string
  /** The operations that the sentence names. */
  readonly rows: ReadonlyArray<number>
  readonly sentence: () => string
}

/** The anomalies of a run in which no message was sent twice to one key. */
export function* anomaliesOf(run: Run): Generator<Anomaly> {
  for (const rule of [offsets, origins, causality, sendOrder, pollOrder, delivery]) yield* rule(run)
}

const anomaly = (name: string, involved: ReadonlyArray<{ readonly row: number }>, sentence: () => string): Anomaly => ({
  name,
  rows: [...new Set(involved.map(({ row }) => row))],
  sentence
})

const opOf = ({ opNames, ops }: History, row: number): string => opNames[ops[row]!]!
const keysOf = ({ texts, values }: History, row: number): ReadonlyArray<string> =>
  (texts.json(values[row]!) as ReadonlyArray<Json>).map(keyName)

/** `the poll of line 7 has message 3 at offset 2` */
const has = (history: History, { message, offset, row }: Entry): string =>
  `${mention(history, row)} has message ${labelled(message)}${offset === undefined ? "" : ` at offset ${offset}`}`

/** The same, with the key. */
export const hasOnKey = (history: History, entry: Entry): string =>
  `${has(history, entry)} of key ${keyText(entry.key)}`

/** An offset has one message, and a message has one offset. */
function* offsets({ history, logs, placed }: Run): Generator<Anomaly> {
  const conflict = (name: string, a: Entry, b: Entry): Anomaly =>
    anomaly(name, [a, b], () => `${hasOnKey(history, a)}, but ${has(history, b)}`)
  const [shared, repeated] = [new Set<Entry>(), new Set<Entry>()]
  for (const entry of placed) {
    const { byMessage, byOffset } = logs.get(entry.key)!
    const [there, same] = [byOffset.get(entry.offset)!, byMessage.get(entry.message)!]
    if (there.message !== entry.message && !shared.has(there)) {
      shared.add(there)
      yield conflict("two messages at one offset", there, entry)
    }
    if (same.offset !== entry.offset && !repeated.has(same)) {
      repeated.add(same)
      yield conflict("duplicate message", same, entry)
    }
  }
}

/** A polled message has a send that did not fail. */
function* origins({ history, logs }: Run): Generator<Anomaly> {
  for (const { polls, sends } of logs.values()) {
    for (const poll of polls.values()) {
      const send = sends.get(poll.message)
      if (send === undefined) {
        yield anomaly("unsent message", [poll], () => `${hasOnKey(history, poll)}, which no client sent to that key`)
      } else if (history.returns[send.row] === FAILED) {
        const sentence = (): string => `${hasOnKey(history, poll)}, but ${mention(history, send.row)} failed to send it`
        yield anomaly("aborted read", [poll, send], sentence)
      }
    }
  }
}

/** The operations have an order that respects real time, and in which each message is sent before it is polled. */
function* causality({ history, logs, steps }: Run): Generator<Anomaly> {
  const { calls, returns } = history
  /** For each finished row, the last to be called among it and the operations that it depends on. */
  const latest = new Int32Array(history.length).fill(-1)
  const senderOf = ({ key, message }: Entry): number | undefined => logs.get(key)!.sends.get(message)?.row
  // A depth-first search from polls to senders. Its path is a list, since chains of transactions can be long.
  const path: Array<{ readonly row: number; readonly entries: ReadonlyArray<Entry>; at: number; last: number }> = []
  const onPath = new Set<number>()
  const enter = (row: number): void => {
    path.push({ row, entries: steps.get(row)!.polls.flat(), at: 0, last: row })
    onPath.add(row)
  }
  for (const root of steps.keys()) {
    if (latest[root] === -1) enter(root)
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const { row } = top
      const entry = top.entries[top.at]
      if (entry === undefined) {
        latest[row] = top.last
        onPath.delete(path.pop()!.row)
        continue
      }
      const sender = senderOf(entry)
      if (sender === undefined) {
        top.at++
      } else if (onPath.has(sender)) {
        top.at++
        yield anomaly("circular read", [entry, { row: sender }], () => {
          const other = `from ${mention(history, sender)}, which depends on a message of the former`
          return `${hasOnKey(history, entry)} ${sender === row ? "from itself, before it committed" : other}`
        })
      } else if (latest[sender] === -1) {
        enter(sender)
      } else {
        top.at++
        const last = latest[sender]!
        if (calls[last]! > calls[top.last]!) top.last = last
        if (calls[last]! <= returns[row]!) continue
        yield anomaly("future read", [entry, { row: sender }, { row: last }], () => {
          const through = last === sender ? "" : `, which depends on ${mention(history, last)}`
          return `${hasOnKey(history, entry)} from ${mention(history, sender)}${through}, `
            + "which was called only after the message was returned"
        })
      }
    }
  }
}

/** After a crash or an unknown outcome, nothing is known about the client's position. */
const endsSession = (history: History, row: number): boolean =>
  !isAnswered(history, row) || opOf(history, row) === "crash"

/** The messages that one client sends to a key have increasing offsets. */
function* sendOrder({ history, logs, sessions, steps }: Run): Generator<Anomaly> {
  for (const session of sessions) {
    const previous = new Map<string, Polled>()
    for (const row of session.filter((x) => history.returns[x] !== FAILED)) {
      for (const send of steps.get(row)!.sent) {
        const offset = send.offset ?? logs.get(send.key)!.byMessage.get(send.message)?.offset
        if (offset === undefined) continue
        const [before, entry] = [previous.get(send.key), { ...send, offset }]
        previous.set(send.key, entry)
        if (before === undefined || before.offset < offset) continue
        const sentence = (): string =>
          `${hasOnKey(history, before)}, and then, from the same client, ${has(history, entry)}`
        yield anomaly("nonmonotonic send", [before, entry], sentence)
      }
      if (endsSession(history, row)) previous.clear()
    }
  }
}

/** A client polls the messages of a key one after the other, as long as the key stays assigned to it. */
function* pollOrder({ history, logs, sessions, steps }: Run): Generator<Anomaly> {
  const both = (a: Entry, b: Entry): string =>
    `${hasOnKey(history, a)}, and next, for the same client, ${has(history, b)}`
  for (const session of sessions) {
    let positions = new Map<string, Polled | undefined>()
    let isSubscribed = false
    for (const row of session.filter((x) => history.returns[x] !== FAILED)) {
      const { lacksResult = false, polls } = steps.get(row)!
      for (const poll of polls) {
        for (const entry of poll) {
          const before = positions.get(entry.key)
          positions.set(entry.key, entry)
          if (before === undefined) continue
          const next = logs.get(entry.key)!.next.get(before.offset)!
          if (entry.offset <= before.offset) {
            yield anomaly("nonmonotonic poll", [before, entry], () => both(before, entry))
          } else if (next.offset < entry.offset) {
            const sentence = (): string => `${both(before, entry)}, although ${has(history, next)}`
            yield anomaly("skipped message", [before, entry, next], sentence)
          }
        }
        // A rebalance may move a subscriber between any two polls.
        if (isSubscribed || lacksResult) positions.clear()
      }
      const op = opOf(history, row)
      isSubscribed ||= op === "subscribe"
      if (isSubscribed || endsSession(history, row)) positions.clear()
      if (op === "assign" && isAnswered(history, row)) {
        const kept = positions
        positions = new Map(keysOf(history, row).map((key) => [key, kept.get(key)]))
        isSubscribed = false
      }
    }
  }
}

/** The acknowledged sends whose messages no poll returned. */
export const unpolled = ({ history, logs, sent }: Run): ReadonlyArray<Entry> =>
  sent.filter(({ key, message, row }) => isAnswered(history, row) && !logs.get(key)!.polls.has(message))

/** Each acknowledged message is polled. Its absence is a violation once polls have passed it or reached the end. */
function* delivery(run: Run): Generator<Anomaly> {
  const { history, logs, unrecorded } = run
  if (unrecorded.length > 0) return
  const ends = emptyFinalPolls(run)
  for (const send of unpolled(run)) {
    const [{ highest }, end] = [logs.get(send.key)!, ends.get(send.key)]
    const missed = (): string => `${hasOnKey(history, send)}, which no poll returned, although`
    if (highest !== undefined && highest.offset > (send.offset ?? Infinity)) {
      yield anomaly("lost message", [send, highest], () => `${missed()} ${has(history, highest)}`)
    } else if (end !== undefined) {
      const sentence = (): string => `${missed()} ${mention(history, end)} is final and found no more messages there`
      yield anomaly("unseen message", [send, { row: end }], sentence)
    }
  }
}

/**
 * For each key, a final poll that returned nothing of it although the key was assigned to its client. A poll is final
 * if it is its client's last operation, and is called after all sends were called and all acknowledgements arrived.
 */
const emptyFinalPolls = ({ history, sent, sessions, steps }: Run): ReadonlyMap<string, number> => {
  const { calls, returns } = history
  const quietFrom = sent.filter(({ row }) => returns[row] !== FAILED)
    .reduce((time, { row }) => Math.max(time, isAnswered(history, row) ? returns[row]! : calls[row]!), -Infinity)
  const ends = new Map<string, number>()
  for (const session of sessions) {
    const last = session.at(-1)!
    const { polls } = steps.get(last)!
    if (polls.length === 0 || calls[last]! <= quietFrom) continue
    const change = session.findLast((row) =>
      returns[row] !== FAILED && (endsSession(history, row) || ["assign", "subscribe"].includes(opOf(history, row)))
    )
    if (change === undefined || endsSession(history, change) || opOf(history, change) !== "assign") continue
    const found = new Set(polls.flat().map(({ key }) => key))
    for (const key of keysOf(history, change)) if (!found.has(key)) ends.set(key, last)
  }
  return ends
}
