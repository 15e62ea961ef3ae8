// Goal: a command makes EXEC fail exactly where it does in Redis. Method: a real Redis and this server get the same random
// commands on random keys, each between a WATCH of one key and an empty transaction.
import { expect, onTestFinished, test } from "vitest"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { lockstep } from "./compare.ts"
import { allKeys, needsRedis8, randomCommand } from "./randomCommands.ts"
import { Redis } from "./Redis.ts"

test.skipIf(!Redis.isInstalled("redis-server"))(
  "WATCH notices the same writes as Redis's (needs redis-server)",
  async () => {
    const redis = await Redis.start("redis-server")
    onTestFinished(() => redis.stop())
    const [random, ours] = [new Random(1), lockstep()]
    const differences = new Map<string, string>()
    const outcomes = new Set<string>()
    for (let round = 0; round < 30_000; round++) {
      const words = randomCommand(random, false)
      if (needsRedis8(words) || /^(MULTI|EXEC|DISCARD|UNWATCH)$/.test(words[0]!)) continue
      const keys = [...new Set([allKeys[0], ...words.filter((word) => allKeys.includes(word))])]
      const key = random.of(keys)
      const setUp = keys.filter(() => random.percent(70))
        .map((one) => ["SET", one, random.of(["", "0", "1", "hello"]), ...random.percent(50) ? ["EX", "1000"] : []])
      const [theirs, own] = await Promise.all([redis.ask, ours].map(async (ask) => {
        for (const command of [["FLUSHALL"], ...setUp, ["WATCH", key], words, ["MULTI"]]) await ask(command)
        return (await ask(["EXEC"])).trim()
      }))
      outcomes.add(`${words[0]} ${theirs}`)
      if (theirs !== own)
        differences.set(
          words[0]!,
          `${JSON.stringify([...setUp, words])}, watching ${key}: ${own}, not ${theirs}`
        )
    }
    expect([...differences.values()]).toEqual([])
    expect([...outcomes]).toEqual(
      expect.arrayContaining(["SET *-1", "SET *0", "DEL *-1", "DEL *0", "FLUSHDB *-1", "FLUSHDB *0"])
    )
  }
)
