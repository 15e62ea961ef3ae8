// The operations of the kafka workload, as Jepsen writes them: lists of steps such as `[:send "k" [4 9]]` and
// `[:poll {"k" [[4 9]]}]`, where 4 is an offset and 9 a message.
import { HistoryError, isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Shape, ShapeOf } from "../history/Model.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { anything, list } from "../models/shapes.ts"
import { mention } from "./Workload.ts"

/** A message in the log of a key, as the operation in `row` sent or polled it. */
export interface Entry {
  readonly row: number
  readonly key: string
  /** As canonical JSON. */
  readonly message: string
  /** `undefined` for a send that returned no offset. */
  readonly offset: number | undefined
}

export type Polled = Entry & { readonly offset: number }

/** What one operation sent, and what each of its polls returned. */
export interface Steps {
  readonly sent: ReadonlyArray<Entry>
  readonly polls: ReadonlyArray<ReadonlyArray<Polled>>
  /** A poll succeeded, but its result is not recorded: the reply is `[:poll]`, like the call. */
  readonly lacksResult?: boolean
}

type List = ReadonlyArray<Json>
type Batches = Readonly<Record<string, ReadonlyArray<readonly [offset: number, message: Json]> | null>>

const isListOf = (value: Json, accepts: (element: Json) => boolean): boolean =>
  Array.isArray(value) && value.every(accepts)
const isPair = (value: Json): value is readonly [Json, Json] => Array.isArray(value) && value.length === 2
const isNamed = (step: Json, name: string): step is List =>
  Array.isArray(step) && (step[0] === name || step[0] === `:${name}`)

const areBatches = (value: Json): boolean =>
  typeof value === "object" && !Array.isArray(value)
  && Object.values(value ?? {}).every((batch) => isListOf(batch ?? [], (x) => isPair(x) && Number.isSafeInteger(x[0])))

const isStep = (step: Json): boolean =>
  isNamed(step, "send") ? step.length === 3 : isNamed(step, "poll") && step.length <= 2 && areBatches(step[1] ?? null)

const steps: ShapeOf = {
  words: "a list of steps, each [send key message] or [poll {key [[offset message] ...]}], with integers as offsets",
  accepts: (value) => isListOf(value, isStep)
}

export const kafkaOperations: Readonly<Record<string, Shape>> = {
  "send": { value: steps, output: steps },
  "poll": { value: steps, output: steps },
  "txn": { value: steps, output: steps },
  "assign": { value: list, output: anything },
  "subscribe": { value: list, output: anything },
  "crash": { value: anything, output: anything },
  "debug-topic-partitions": { value: anything, output: anything }
}

export const hasSteps = (op: string): boolean => kafkaOperations[op]?.value === steps

/** A key may be any value. As the key of a map, it is text. */
export const keyName = (key: Json): string => (typeof key === "string" ? key : JSON.stringify(key))

/** The steps of an operation; `undefined` if its reply has other steps. `output` is null without a reply. */
export const stepsOf = (value: Json, output: Json, row: number): Steps | undefined => {
  const [asked, replies] = [value as ReadonlyArray<List>, output as ReadonlyArray<List> | null]
  if (replies !== null && replies.length !== asked.length) return undefined
  const sent: Array<Entry> = []
  const polls: Array<ReadonlyArray<Polled>> = []
  for (const [i, step] of asked.entries()) {
    const reply = replies?.[i]
    if (reply !== undefined && reply[0] !== step[0]) return undefined
    if (isNamed(step, "send")) {
      const [key, message] = [keyName(step[1]!), canonical(step[2]!)]
      const offset = reply === undefined ? null : offsetIn(reply, key, message)
      if (offset === undefined) return undefined
      sent.push({ row, key, message, offset: offset ?? undefined })
    } else if (reply !== undefined) polls.push(polledIn((reply[1] ?? {}) as Batches, row))
  }
  return { sent, polls, lacksResult: replies?.some((reply) => reply.length === 1) === true }
}

/** The offset in the reply to a send: null if it has none, `undefined` if the reply is not one to this send. */
const offsetIn = ([, key, result = null]: List, sentKey: string, message: string): number | null | undefined => {
  if (keyName(key!) !== sentKey) return undefined
  if (!isPair(result) || canonical(result[1]) !== message) return canonical(result) === message ? null : undefined
  return result[0] === null || Number.isSafeInteger(result[0]) ? result[0] as number | null : undefined
}

const polledIn = (batches: Batches, row: number): ReadonlyArray<Polled> =>
  Object.entries(batches).flatMap(([key, batch]) =>
    (batch ?? []).map(([offset, message]) => ({ row, key, message: canonical(message), offset }))
  )

/** The steps of the operation in a row. Throws a `HistoryError` if its reply does not fit its call. */
export const stepsIn = (history: History, row: number): Steps => {
  const { lines, opNames, ops, outputs, texts, values } = history
  if (!hasSteps(opNames[ops[row]!]!)) return { sent: [], polls: [] }
  const found = stepsOf(texts.json(values[row]!), isAnswered(history, row) ? texts.json(outputs[row]!) : null, row)
  if (found !== undefined) return found
  const reason = `the reply to ${mention(history, row)} must repeat its steps, `
    + "each send as [send key [offset message]] with an integer as its offset"
  throw new HistoryError({ file: "history", line: lines[row]!, reason })
}
