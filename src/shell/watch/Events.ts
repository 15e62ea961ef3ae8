/**
 * What one entry has done to the keys of a shard, as subscribers hear it. The difference between two views cannot tell
 * that: it hides a key that has changed and changed back.
 */
import type { KeyChange } from "../../client/WatchEvents.ts"
import type { Data, Ends } from "../../kv/Map.ts"
import type { KV, Time } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import type { Written } from "../tracking/writtenKeys.ts"

/** The removal of any number of keys. They are listed later, off the path of writes. */
export interface Removal {
  /** The keys of `ends` that end before `time` have expired. */
  readonly ends: Ends
  readonly time: Time
  /** The keys of a shard that the entry has emptied. Those that have not expired are deleted. */
  readonly flushed: Data
}

export type Event = KeyChange | Removal

export const isRemoval = (event: Event): event is Removal => "ends" in event

const endOf = ({ ends }: Pick<KV, "ends">, key: string): Time => Table.get(ends ?? Table.empty, key) ?? Infinity

/** The events of an entry that has led from `before` to `after`, and has written these keys. */
export const eventsOf = (before: KV, after: KV, written: Written): ReadonlyArray<Event> => {
  const { ends = Table.empty } = before
  const { time } = after
  const flushed = after.data.size === 0 ? before.data : Table.empty
  const events: Array<Event> = ends.least < time || flushed.size > 0 ? [{ ends, time, flushed }] : []
  // An entry that names no keys has emptied its shard, or left it as it was.
  for (const key of typeof written === "function" ? [] : new Set(written)) {
    const value = Table.get(after.data, key) ?? null
    const old = endOf(before, key) < time ? undefined : Table.get(before.data, key)
    const isFlushed = flushed.size > 0 && old !== undefined
    const changesOnlyTtl = endOf(before, key) !== endOf(after, key) && old === value
    if (!isFlushed && !changesOnlyTtl) events.push([key, value])
  }
  return events
}

function* keysBefore(ends: Ends, time: Time): Generator<string> {
  if ("key" in ends) yield ends.key
  else for (const node of ends.nodes) if (node.least < time) yield* keysBefore(node, time)
}

export function* removedKeys(removal: Removal): Generator<KeyChange> {
  const { ends, flushed, time } = removal
  if (ends.least < time) { for (const key of keysBefore(ends, time)) yield [key, null, true] }
  for (const [key] of Table.walk(flushed)) if (endOf(removal, key) >= time) yield [key, null]
}
