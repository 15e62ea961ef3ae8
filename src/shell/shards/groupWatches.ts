/** How watches see the replica of a group. */
import * as Table from "../../kv/Table.ts"
import type { GroupId } from "../../shards/Configs.ts"
import type { GroupState } from "../../shards/Machine.ts"
import { Visible } from "../../shards/Watch.ts"
import { writtenInGroup } from "../tracking/writtenKeys.ts"
import type { WatchedReplica } from "../watch/WatchSource.ts"
import type { GroupReplica } from "./MigrationDriver.ts"

const known = new WeakMap<GroupReplica, WatchedReplica<GroupState>>()

/** The same object for the same replica; `undefined` if the replica offers no subscription. */
export const watchedGroup = (g: GroupId, replica: GroupReplica): WatchedReplica<GroupState> | undefined => {
  const { onApplied, readThen, subscribe } = replica
  if (subscribe !== undefined && onApplied !== undefined && !known.has(replica)) {
    known.set(replica, {
      readThen,
      subscribe,
      onApplied,
      changed: (before, after) => Table.changes(before.shards, after.shards).map(([shard]) => shard),
      written: writtenInGroup,
      visible: (state, shard) => Visible(state, g, shard),
      timeOf: (state, shard) => state.time + (Table.get(state.ahead, shard) ?? 0)
    })
  }
  return known.get(replica)
}
