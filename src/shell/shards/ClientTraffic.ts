/** Whether a process serves clients, in any of its groups. Migrations are paced by this signal (`Pacer.ts`). */
import * as Table from "../../kv/Table.ts"
import type { GroupId, Shard } from "../../shards/Configs.ts"
import type { GroupState } from "../../shards/Machine.ts"
import type { GroupReplica } from "./MigrationDriver.ts"

type Contents = GroupState["shards"]

const contentsOf = (replica: GroupReplica): Contents => {
  let contents: Contents = Table.empty
  replica.readThen("stale", ({ shards }) => void (contents = shards), () => {})
  return contents
}

const differInOtherShard = (shard: Shard, before: Contents, after: Contents): boolean => {
  for (const [changed] of Table.changes(before, after)) if (changed !== shard) return true
  return false
}

export class ClientTraffic {
  readonly #replicas = new Map<GroupId, GroupReplica>()
  #reads = 0

  /** Watches a group until `unwatch`. Clients must read through the returned replica, which counts their reads. */
  watch(group: GroupId, replica: GroupReplica): GroupReplica {
    this.#replicas.set(group, replica)
    return {
      ...replica,
      readThen: (mode, view, callback) => {
        this.#reads++
        replica.readThen(mode, view, callback)
      }
    }
  }

  unwatch(group: GroupId): void {
    this.#replicas.delete(group)
  }

  /**
   * Returns a test for whether the process has been idle since this call: it served no read, and applied no write as
   * leader or follower. Writes to the `migrating` shard do not count, since a slower copy has more of them to resend.
   */
  idleSinceNow(migrating: Shard): () => boolean {
    const reads = this.#reads
    const before = [...this.#replicas.values()].map((replica) => ({ replica, contents: contentsOf(replica) }))
    return () =>
      reads === this.#reads
      && !before.some(({ contents, replica }) => differInOtherShard(migrating, contents, contentsOf(replica)))
  }
}
