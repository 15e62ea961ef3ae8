/**
 * A chunk of a migration is a log entry, so its numbers are safe integers (`../kv/Netstrings.ts`). A shard can hold
 * larger ones, from requests that earlier versions accepted.
 */
import { deadline } from "../kv/Sessions.ts"
import type { Session, Time } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Change } from "./Group.ts"
import type { Intent } from "./Ledger.ts"

/** The largest safe log time is 285,000 years away. */
const safeEnd = (end: Time | null): Time | null => end === null ? null : Math.min(end, Number.MAX_SAFE_INTEGER)

/** A session beyond the safe sequence numbers can take no further command, and arrives expired. */
const safeSession = (session: Session): Session =>
  Number.isSafeInteger(session.first)
    ? session
    : { timeout: 0, used: 0, first: Number.MAX_SAFE_INTEGER, replies: Table.empty }

const safeIntent = (intent: Intent | null): Intent | null =>
  intent && { ...intent, held: intent.held.map(([key, end]) => [key, safeEnd(end)]) }

const mapValues = <K extends Table.Key, A>(
  table: Table.Table<K, A>,
  change: (value: A) => A,
  measure?: (value: A) => number
): Table.Table<K, A> => {
  let result = table
  for (const [key, value] of Table.walk(table)) {
    const changed = change(value)
    if (changed !== value) result = Table.set(result, key, changed, measure?.(changed))
  }
  return result
}

/** The change with numbers that every version reads in a log entry. */
export const withSafeNumbers = (change: Change): Change => {
  const { ends, ledger, sessions } = change
  return {
    ...change,
    sessions: mapValues(sessions, safeSession, deadline),
    ...ends && { ends: mapValues(ends, safeEnd) },
    ...ledger && { ledger: { ...ledger, intents: mapValues(ledger.intents, safeIntent) } }
  }
}
