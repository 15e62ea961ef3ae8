/** Key expiry in one store: the log entry that only advances log time, and the batched removal of expired keys. */
import { withEnds } from "./expiringKeys.ts"
import type { KV, Request, Time } from "./Sessions.ts"
import * as Table from "./Table.ts"

/**
 * A request without any effect but that of every entry: log time advances, and overdue keys expire. Session 0 never
 * exists, and the swap names no key, so no lock or intent blocks it. Every version that has TTLs applies it alike.
 */
export const pulse: Request = {
  type: "command",
  session: 0,
  seq: 1,
  first: 1,
  operation: { op: "swap", from: [], to: [] }
}

/** A store after a slice of its expired keys was removed, with the number of those keys and their size in bytes. */
export interface Slice {
  readonly kv: KV
  readonly keys: number
  readonly bytes: number
}

/** Removes the keys that `Advance(kv, reading)` would remove, `size` keys at a time. Nothing else changes. */
export function* slicesOf(kv: KV, reading: Time, size: number): Generator<Slice> {
  const time = Math.max(kv.time, reading)
  for (let rest = kv; rest.ends !== undefined && rest.ends.least < time;) {
    const [overdue, ends] = Table.splitBelow(rest.ends, time, size)
    let bytes = 0
    const data = Table.difference(rest.data, overdue, (key, value) => bytes += key.length + value.length)
    rest = withEnds({ ...rest, data }, ends)
    yield { kv: rest, keys: overdue.size, bytes }
  }
}
