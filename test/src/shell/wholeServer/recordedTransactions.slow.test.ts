// Goal: data and backups of dcf1bf7 open with all or none of each half-done transaction's writes, and each shard
// converts to intents by itself. Method: today's servers on what recordTransactions.ts recorded.
import { dirname } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { lockstep } from "../../../support/Program.ts"
import type { Ask } from "../resp/redis/Redis.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { convertedShards, layout, redisAt, valuesIn } from "./sharded.ts"
import { backup, type Interrupted, isCommitted, transactions, ttl, unpack } from "./recordedTransactions.ts"

const restore = (cluster: ServedCluster): void => {
  const data = cluster.folderOf("s1")
  const [program, ...args] = lockstep("restore", backup, "--cluster", `${data}.json`, "--data", dirname(data))
  execFileSync(program!, args, { stdio: "pipe" })
}

/** Reads each key by itself, from the last: a lock outside the home shard is met first. */
const expectWhole = async (ask: Ask, transaction: Interrupted): Promise<void> => {
  const { keys } = transaction
  const values: Array<string | null> = []
  for (const key of keys.toReversed()) values.push(...valuesIn(await ask(["GET", key])))
  const left = Number((await ask(["PTTL", keys.at(-1)!])).slice(1))
  expect({ keys, values, left }).toEqual({
    keys,
    values: keys.map(() => isCommitted(transaction) ? "new" : "old"),
    left: isCommitted(transaction) ? expect.closeTo(ttl, -7) : -1
  })
  expect(await ask(["MSET", ...keys.flatMap((key) => [key, "later"])])).toBe("+OK\r\n")
}

describe.each([
  ["data directories with file storage", "file", unpack],
  ["data directories with SQLite storage", "sqlite", unpack],
  ["a backup", "file", restore]
])("half-done transactions in %s are whole", (_, storage, install) => {
  test("after requests have converted the shards", async () => {
    const cluster = await ServedCluster.make({ ...layout, storage })
    onTestFinished(() => cluster.remove())
    install(cluster, storage)
    cluster.start()
    expect(await convertedShards(cluster)).toEqual([])

    const ask = await redisAt(cluster, "s1")
    const all = Object.values(transactions).flat()
    for (const transaction of all) await expectWhole(ask, transaction)
    const keys = all.flatMap((transaction) => transaction.keys)
    expect(valuesIn(await ask(["MGET", ...keys]))).toEqual(keys.map(() => "later"))
    expect(await ask(["DBSIZE"])).toBe(`:${keys.length}\r\n`)
    expect(await convertedShards(cluster)).toEqual([1, 2, 3, 4])
  })
})
