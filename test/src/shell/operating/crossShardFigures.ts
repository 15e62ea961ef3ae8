/**
 * Measures cross-shard commands on three processes with four shards in two groups. It needs Linux for CPU times.
 *
 *     node test/src/shell/operating/crossShardFigures.ts [--unconverted] [--msets 1000] [--keys 40000,400000]
 */
import { readFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { parseArgs } from "node:util"
import type { ShardedStatus } from "../../../../src/shell/operating/ShardedHttp.ts"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { unpack } from "./recordedTransactions.ts"
import { interruptMsets } from "./interruptedMsets.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { joinGroups, layout, redisAt, shards } from "./sharded.ts"

const { values: flags } = parseArgs({
  options: {
    keys: { type: "string", default: "40000,400000" },
    msets: { type: "string", default: "1000" },
    unconverted: { type: "boolean", default: false }
  }
})

const cluster = await ServedCluster.make(layout)

/** The CPU seconds of each server's main thread. */
const cpuSeconds = (): ReadonlyArray<number> =>
  cluster.processes.map(({ pid }) => Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, "utf8")) / 1e9)

/** The log entries of both groups. */
const entries = async (): Promise<number> => {
  const { groups } = await cluster.statusOf("s1") as unknown as ShardedStatus
  return Object.values(groups).reduce((sum, { lastIndex }) => sum + lastIndex, 0)
}

try {
  if (flags.unconverted) unpack(cluster, "file")
  cluster.start()
  if (!flags.unconverted) await joinGroups(cluster)
  const ask = await redisAt(cluster, "s1")

  const [low, high] = [keyInShard(1, shards), keyInShard(4, shards)]
  for (const words of [["MSET", low, "1", high, "1"], ["MGET", low, high]]) {
    // The first command opens sessions.
    await ask(words)
    await sleep(3000)
    const before = await entries()
    for (let n = 0; n < 200; n++, await sleep(20)) await ask(words)
    await sleep(3000)
    console.log(`${words[0]} on two shards: ${(await entries() - before) / 200} log entries each`)
  }

  console.log("interrupted MSETs:", await interruptMsets(cluster, Number(flags.msets)))

  for (const count of flags.keys.split(",").map(Number)) {
    for (const [where, prefix] of [["one shard", "{t}"], ["four shards", ""]]) {
      const keys = Array.from({ length: count }, (_, n) => `${prefix}${n}`)
      for (const words of [["MSET", ...keys.flatMap((key) => [key, "1"])], ["MGET", ...keys]]) {
        const [before, began] = [cpuSeconds(), performance.now()]
        const [reply] = (await ask(words)).split("\r", 1)
        const seconds = (performance.now() - began) / 1000
        // A transaction's last entries follow its reply, and this waits for them.
        await ask(["MGET", ...keys.slice(0, 100)])
        const most = Math.max(...cpuSeconds().map((after, n) => after - before[n]!))
        const times = `${seconds.toFixed(2)} s, and ${most.toFixed(2)} s of the busiest server's thread`
        console.log(`${words[0]} of ${count} keys in ${where}: ${reply} after ${times}`)
      }
      await ask(["FLUSHALL"])
    }
  }
} finally {
  await cluster.remove()
}
