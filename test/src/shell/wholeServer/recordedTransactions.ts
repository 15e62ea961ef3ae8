/** What `recordTransactions.ts` left in the data directories and in the backup in `dcf1bf7/`. */
import { dirname, join } from "node:path"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"
import { shards } from "./sharded.ts"

/** A transaction that changes its keys from `old` to `new`, and gives the last key a TTL. */
export interface Interrupted {
  /** One in each of its shards, in ascending order. */
  readonly keys: ReadonlyArray<string>
  /** How many of its log entries were written: a lock per shard, the commit, a finish per other shard, the cleanup. */
  readonly entries: number
}

export const ttl = 1_000_000_000

const interrupted = (name: string, inShards: ReadonlyArray<number>, entries: number): Interrupted => ({
  keys: inShards.map((shard) => keyInShard(shard, shards, `${name}${inShards.length}.${entries}.`)),
  entries
})

/** Two shards, stopped after each of the five entries; three shards, stopped between the two finishes. */
const stages = (
  name: string
): ReadonlyArray<Interrupted> => [
  ...[1, 2, 3, 4, 5].map((entries) => interrupted(name, [1, 4], entries)),
  interrupted(name, [2, 3, 4], 5)
]

/** The samples have each stage twice, on different keys. */
export const transactions = { first: stages("first"), second: stages("second") } as const

export const isCommitted = ({ entries, keys }: Interrupted): boolean => entries > keys.length

/** The release's library let a program store this value, which is no lock, under the name of a lock. */
export const malformedLock = { name: "\0lock x", value: "hello" } as const

export const archiveOf = (storage: string): string => join(import.meta.dirname, `dcf1bf7/${storage}.tgz`)

export const backup = join(import.meta.dirname, "dcf1bf7/backup")

/** Gives a cluster that has not started the recorded data directories. */
export const unpack = (cluster: ServedCluster, storage: string): void =>
  void execFileSync("tar", ["xzf", archiveOf(storage), "-C", dirname(cluster.folderOf("s1"))])
