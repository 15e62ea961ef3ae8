/**
 * Records the data directories and a backup of a sharded cluster of release dcf1bf7 with half-done transactions. It
 * sends that release's own protocol steps one by one, and stops the servers in order: a copy of a killed server's
 * directory is refused as another disk.
 *
 *     node test/src/shell/wholeServer/recordTransactions.ts
 */
import assert from "node:assert/strict"
import { rmSync } from "node:fs"
import { dirname } from "node:path"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import type { Swap } from "../../../../src/kv/Map.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Ask } from "../resp/redis/Redis.ts"
import { releaseCommand, releaseFile, releaseServers } from "./OlderRelease.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { joinGroups, layout, redisAt, shards } from "./sharded.ts"
import { archiveOf, backup, type Interrupted, malformedLock, transactions, ttl } from "./recordedTransactions.ts"

const { Commit, Finish, LockKeys, recordOf, recordText } = await import(releaseFile("src/shards/Transactions.ts"))
const { swapWords } = await import(releaseFile("src/client/swapWords.ts"))

/** The reply of the first server that does not refuse. */
const askLeader = async (servers: ReadonlyArray<Ask>, words: ReadonlyArray<string>): Promise<string> => {
  let [reply, attempts] = ["", 0]
  await until("a leader", async () => !(reply = await servers[attempts++ % servers.length]!(words)).startsWith("-"))
  return reply.trim()
}

/** Runs one operation in a new session. */
const perform = async (servers: ReadonlyArray<Ask>, shard: number, words: ReadonlyArray<string>): Promise<string> => {
  const session = (await askLeader(servers, ["LOCKSTEP.OPEN", "60000", `${shard}`])).slice(1)
  return askLeader(servers, ["LOCKSTEP.DO", session, "1", "1", ...words])
}

const interrupt = async (servers: ReadonlyArray<Ask>, { entries, keys }: Interrupted): Promise<void> => {
  const [home, ...others] = keys as [string, ...Array<string>]
  const id = `${shardOf(home, shards)}.0.${home.replaceAll(".", "")}`
  const having = (value: string): Swap["to"] => keys.map((key) => [key, value])
  const swap: Swap = { op: "swap", from: having("old"), to: having("new"), lives: [[keys.at(-1)!, ttl]] }
  const locking = (key: string): Swap => LockKeys(id, home, swap, [key])
  const wordsOf = (step: Swap): ReadonlyArray<string> => ["swap", ...swapWords(step, String)]
  const steps: ReadonlyArray<readonly [key: string, words: ReadonlyArray<string>]> = [
    ...keys.map((key) => [key, wordsOf(locking(key))] as const),
    [home, wordsOf(Commit(id, home, swap, [home]))],
    ...others.map((key) => [key, wordsOf(Finish(key, "old", locking(key).to[0]![1], true))] as const),
    [home, ["delete", recordOf(id), recordText(keys)]]
  ]
  for (const key of keys) await askLeader(servers, ["SET", key, "old"])
  for (const [key, words] of steps.slice(0, entries)) {
    assert.equal(await perform(servers, shardOf(key, shards), words), ":1")
  }
}

for (const storage of ["file", "sqlite"]) {
  // So small a log leaves some of the transactions in a snapshot.
  const cluster = await ServedCluster.make({ ...layout, storage, maxRaftStateBytes: 4000 })
  const processes = releaseServers(cluster)
  try {
    for (const server of processes) server.start()
    await joinGroups(cluster)
    const servers = await Promise.all(cluster.ids.map((id) => redisAt(cluster, id)))
    for (const transaction of Object.values(transactions).flat()) await interrupt(servers, transaction)
    assert.equal(await perform(servers, shardOf("x", shards), ["put", malformedLock.name, malformedLock.value]), "+OK")
    if (storage === "file") {
      const file = `${cluster.folderOf("s1")}.json`
      const [program, ...args] = releaseCommand("admin", "backup", backup, "--cluster", file)
      rmSync(backup, { force: true })
      execFileSync(program!, args)
    }
    await Promise.all(processes.map((server) => server.end()))
    execFileSync("tar", ["czf", archiveOf(storage), "-C", dirname(cluster.folderOf("s1")), ...cluster.ids])
  } finally {
    await Promise.all(processes.map((server) => server.kill()))
    await cluster.remove()
  }
}
