/** The keys and sessions of one store or shard in words, and what a step changes in them. */
import { valueOf } from "../../../src/kv/Map.ts"
import type { Data } from "../../../src/kv/Map.ts"
import type { KV, Session } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { keyText, listed, numbered, valueText } from "../scenarios/steps/words.ts"
import type { Sentences } from "./Explainer.ts"

export const expiryOf = ({ ends }: KV, key: string): number | undefined =>
  Table.get<string, number>(ends ?? Table.empty, key)

export const sessionText = (id: number, { first, replies, used }: Session): string => {
  const facts = [
    replies.size > 0 && `with the result of ${numbered("command", Table.keys(replies))}`,
    first > 1 && `done with commands below ${first}`,
    used > 0 && `last used at time ${used}`
  ].filter((fact) => fact !== false)
  return `session ${id}${facts.length === 0 ? "" : ` (${facts.join(", ")})`}`
}

export const keysText = (kv: KV): string =>
  listed(
    Table.entries(kv.data).map(([key, value]) => {
      const end = expiryOf(kv, key)
      return `${keyText(key)} = ${valueText(value)}${end === undefined ? "" : ` until time ${end}`}`
    }),
    "no key"
  )

/** `k = "x" until time 5 and session 1 (with the result of command 1)`. */
export const contentsText = (kv: KV): string => {
  const sessions = Table.entries(kv.sessions).map(([id, session]) => sessionText(id, session))
  const parts = [keysText(kv), ...sessions.length === 0 ? ["no session"] : sessions]
  return `${listed(parts)}${kv.time === 0 ? "" : `, at log time ${kv.time}`}`
}

export const changedKeys = (before: Data, after: Data): ReadonlyArray<string> =>
  [...new Set([...Table.keys(before), ...Table.keys(after)])]
    .filter((key) => valueOf(before, key) !== valueOf(after, key))

/** `n changes from "1" to "2"`. */
export const valueChange = (key: string, before: string | null, after: string | null): string =>
  `${keyText(key)} changes from ${valueText(before)} to ${valueText(after)}`

export const keyChanges = (before: KV, after: KV): Sentences => [
  after.time !== before.time && `Log time changes from ${before.time} to ${after.time}`,
  ...changedKeys(before.data, after.data)
    .map((key) => valueChange(key, valueOf(before.data, key), valueOf(after.data, key))),
  ...Table.keys(after.data).map((key) => {
    const end = expiryOf(after, key)
    return end !== expiryOf(before, key)
      && `${keyText(key)} ${end === undefined ? "no longer expires" : `now lasts until time ${end}`}`
  })
]

const sessionChanges = (id: number, before: Session | undefined, after: Session | undefined): Sentences => {
  if (before === undefined || after === undefined) return [`Session ${id} ${after === undefined ? "ends" : "begins"}`]
  const forgotten = Table.keys(before.replies).filter((seq) => Table.get(after.replies, seq) === undefined)
  const stored = Table.keys(after.replies).filter((seq) => Table.get(before.replies, seq) === undefined)
  const changes = [
    stored.length > 0 && `stores the result of ${numbered("command", stored)}`,
    forgotten.length > 0 && `forgets the result of ${numbered("command", forgotten)}`
  ].filter((change) => change !== false)
  return [changes.length > 0 && `Session ${id} ${changes.join(", and ")}`]
}

export const contentChanges = (before: KV, after: KV): Sentences => [
  ...keyChanges(before, after),
  ...[...new Set([...Table.keys(before.sessions), ...Table.keys(after.sessions)])]
    .flatMap((id) => sessionChanges(id, Table.get(before.sessions, id), Table.get(after.sessions, id)))
]
