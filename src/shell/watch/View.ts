/** The part of a state that watchers see, and the change of a key between two such states. */
import type { KeyChange } from "../../client/WatchEvents.ts"
import { epochOf } from "../../kv/Epochs.ts"
import type { Data, Ends } from "../../kv/Map.ts"
import type { KV, Time } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import type { Index } from "../../raft/Server.ts"
import { isReserved } from "../../shards/LegacyLocks.ts"

export interface View {
  readonly index: Index
  readonly data: Data
  readonly ends: Ends
  readonly time: Time
  readonly epoch: number
}

export const viewOf = (index: Index, kv: KV): View => ({
  index,
  data: kv.data,
  ends: kv.ends ?? Table.empty,
  time: kv.time,
  epoch: epochOf(kv)
})

/** The view from which a listing starts. */
export const emptyView: View = { index: -1, data: Table.empty, ends: Table.empty, time: 0, epoch: 0 }

/** The change of a key that a `Comparison` has visited with these values, if watchers see one. */
export const changeOf = (
  from: View,
  to: View,
  key: string,
  before: string | undefined,
  after: string | undefined
): KeyChange | undefined => {
  if (isReserved(key)) return undefined
  if (after !== undefined) return after === (before ?? Table.get(from.data, key)) ? undefined : [key, after]
  if (Table.get(to.data, key) !== undefined) return undefined
  return (Table.get(from.ends, key) ?? Infinity) < to.time ? [key, null, true] : [key, null]
}
