/**
 * The difference between two contents of a shard, in chunks of a bounded size. `joined` of Group.ts applies a chunk.
 */
import { valueOf } from "../kv/Map.ts"
import { deadline } from "../kv/Sessions.ts"
import type { Session, SessionId } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Change, Content } from "./Group.ts"
import { EmptyLedger, intentBytes } from "./Ledger.ts"
import type { LedgerChange } from "./Ledger.ts"

const sizeOf = ({ replies }: Session): number => {
  let size = 32
  for (const [, response] of Table.walk(replies)) size += 8 + (typeof response === "string" ? response.length : 0)
  return size
}

/**
 * Stored data may have a value beyond the limits, because `append` once had no bound. A value longer than this may not
 * fit into a log entry, at two bytes for each unit, and migrates in slices.
 */
const maxUnslicedLength = 31 * 2 ** 20

const sliceLength = 4 * 2 ** 20

/** The change with each slice appended to the part of its value that the content already has, as `joined` expects. */
export const withWholeValues = ({ kv }: Content, { appends, ...change }: Change): Change => {
  if (appends !== true) return change
  const values = Table.entries(change.values).map(([key, slice]) =>
    [key, (valueOf(kv.data, key) ?? "") + slice] as const
  )
  return { ...change, values: Table.tableOf(values) }
}

/**
 * Yields the difference in chunks of about `size` units. There is at least one chunk, and `last` marks the final one.
 */
export function* partsOf(
  before: Content,
  after: Content,
  size: number
): Generator<{ readonly change: Change; readonly last: boolean }> {
  const { kv: { data, restored, sessions, time }, opened } = after
  let values: Change["values"] = Table.empty
  let used: Change["sessions"] = Table.empty
  let ends: NonNullable<Change["ends"]> = Table.empty
  const unchanged: LedgerChange | undefined = after.ledger && {
    intents: Table.empty,
    records: Table.empty,
    versions: Table.empty,
    barrier: after.ledger.barrier
  }
  let ledger = unchanged
  let room = size
  const flush = (last: boolean) => {
    const change = { opened, time, values, ...ends.size === 0 ? {} : { ends }, sessions: used, ...ledger && { ledger } }
    ledger = unchanged
    values = used = ends = Table.empty
    room = size
    return { change: { ...change, ...restored && { epoch: restored.epoch } }, last }
  }
  for (const [key, value] of Table.changes(before.kv.data, data)) {
    if (room <= 0) yield flush(false)
    if (value !== undefined && value.length > maxUnslicedLength) {
      for (let at = 0; at < value.length; at += sliceLength) {
        values = Table.set(values, key, value.slice(at, at + sliceLength))
        const { change } = flush(false)
        yield { change: at === 0 ? change : { ...change, appends: true }, last: false }
      }
      continue
    }
    values = Table.set(values, key, value ?? null)
    room -= key.length + (value?.length ?? 0)
  }
  for (const [key, end] of Table.changes<string, number>(before.kv.ends ?? Table.empty, after.kv.ends ?? Table.empty)) {
    if (room <= 0) yield flush(false)
    ends = Table.set(ends, key, end ?? null)
    room -= key.length + 8
  }
  for (const [id, session] of Table.changes<SessionId, Session>(before.kv.sessions, sessions)) {
    if (session === undefined) continue
    if (room <= 0) yield flush(false)
    used = Table.set(used, id, session, deadline(session))
    room -= sizeOf(session)
  }
  const [old, now] = [before.ledger ?? EmptyLedger, after.ledger ?? EmptyLedger]
  for (const [id, intent = null] of Table.changes(old.intents, now.intents)) {
    if (room <= 0) yield flush(false)
    ledger = { ...ledger!, intents: Table.set(ledger!.intents, id, intent) }
    room -= id.length + (intent === null ? 0 : intentBytes(intent) + 32 * intent.held.length)
  }
  for (const [id, participants = null] of Table.changes(old.records, now.records)) {
    if (room <= 0) yield flush(false)
    ledger = { ...ledger!, records: Table.set(ledger!.records, id, participants) }
    room -= id.length + 4 * (participants?.length ?? 0)
  }
  // All versions together are a small fraction of a chunk.
  for (const [bucket, version] of Table.changes(old.versions, now.versions)) {
    ledger = { ...ledger!, versions: Table.set(ledger!.versions, bucket, version ?? 0) }
  }
  yield flush(true)
}
