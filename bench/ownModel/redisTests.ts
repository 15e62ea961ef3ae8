/** The recorded tests of Redis. */
import type { Redis } from "ioredis"
import { anyTransfer, below, chance, insert, lossy, pause, repeat } from "./loads.ts"
import type { Test } from "./loads.ts"
import { CACHED, CAPACITY, priorityOf } from "./models.ts"

const numberOf = (reply: string | null | undefined): number | null => typeof reply === "string" ? Number(reply) : null

/** Six clients borrow from a pool of 16 connections. */
const pool = (take: (redis: Redis) => Promise<string | null>): Test<Redis> => async (connect) => {
  const clients = await connect(6)
  await repeat(16, (n) => clients[0]!("add", n, async (redis) => void await redis.sadd("idle", n)))
  await Promise.all(clients.map((client) =>
    repeat(40, async () => {
      const taken = await client("take", null, async (redis) => numberOf(await take(redis)))
      if (chance(0.3)) await client("size", null, (redis) => redis.scard("idle"))
      await pause()
      if (typeof taken === "number") await client("add", taken, async (redis) => void await redis.sadd("idle", taken))
    })
  ))
}

export const redisTests: Readonly<Record<string, Test<Redis>>> = {
  // Three producers and three consumers.
  "redis-queue": async (connect) =>
    Promise.all((await connect(6)).map((client, index) =>
      repeat(150, async () => {
        if (index < 3) await insert(client, "enqueue", (redis, n) => lossy(redis.rpush("queue", n)))
        else await client("dequeue", null, async (redis) => numberOf(await lossy(redis.lpop("queue"))))
        await pause()
      })
    )),

  "redis-stack": async (connect) => {
    const clients = await connect(8)
    await repeat(100, () =>
      Promise.all(clients.map((client) =>
        chance(0.5)
          ? insert(client, "push", (redis, n) => redis.rpush("stack", n))
          : client("pop", null, async (redis) => numberOf(await redis.rpop("stack")))
      )))
  },

  // Each priority has a list, and LMPOP takes from the first list that is not empty.
  "redis-priorities": async (connect) =>
    Promise.all((await connect(4)).map((client) =>
      repeat(150, () =>
        chance(0.5)
          ? insert(client, "enqueue", (redis, job) => redis.rpush(`jobs${priorityOf(job)}`, job))
          : client(
            "dequeue",
            null,
            async (redis) => numberOf((await redis.lmpop(3, "jobs0", "jobs1", "jobs2", "LEFT"))?.[1][0])
          ))
    )),

  // The fault: late in the test, one client returns the list that it has cached 20 turns earlier.
  "redis-capped-bad": async (connect) =>
    Promise.all((await connect(12)).map((client, index) => {
      const replies: Array<ReadonlyArray<number>> = []
      return repeat(100, async (turn) => {
        if ((turn + index) % 2 === 1) {
          await insert(client, "append", (redis, n) => redis.multi().rpush("log", n).ltrim("log", -CAPACITY, -1).exec())
        } else {
          await client("read", null, async (redis) => {
            replies[turn] = (await redis.lrange("log", 0, -1)).map(Number)
            return replies[index === 0 && turn === 90 ? turn - 20 : turn]
          })
        }
        await pause()
      })
    })),

  "redis-capped": async (connect) =>
    Promise.all((await connect(5)).map((client) =>
      repeat(200, async () => {
        if (chance(0.5))
          await insert(client, "append", (redis, n) => redis.multi().rpush("log", n).ltrim("log", -CAPACITY, -1).exec())
        else await client("read", null, async (redis) => (await redis.lrange("log", 0, -1)).map(Number))
        await pause()
      })
    )),

  "redis-appends": async (connect) =>
    Promise.all((await connect(8)).map((client, index) =>
      repeat(125, (turn) => {
        const text = `${index}.${turn} `
        if (chance(0.5)) return client("get", null, async (redis) => await redis.get("text") ?? "")
        return chance(0.1)
          ? client("put", text, async (redis) => void await redis.set("text", text))
          : client("append", text, async (redis) => void await redis.append("text", text))
      })
    )),

  "redis-inbox": async (connect) =>
    Promise.all((await connect(6)).map((client, index) =>
      repeat(130, async (turn) => {
        const message = { from: `user ${index}`, id: turn }
        if (index < 3)
          await client("send", message, async (redis) => void await redis.rpush("inbox", JSON.stringify(message)))
        else await client("receive", null, async (redis) => JSON.parse(await redis.lpop("inbox") ?? "null"))
        await pause()
      })
    )),

  "redis-bank": async (connect, setUp) => {
    await setUp.hset("accounts", { a: 20, b: 20, c: 20, d: 20, e: 20 })
    const transfer = `if tonumber(redis.call("HGET", KEYS[1], ARGV[1])) < tonumber(ARGV[3]) then return 0 end
      redis.call("HINCRBY", KEYS[1], ARGV[1], -ARGV[3]); redis.call("HINCRBY", KEYS[1], ARGV[2], ARGV[3]); return 1`
    const clients = await connect(10)
    await repeat(200, () =>
      Promise.all(clients.map((client) => {
        const order = anyTransfer()
        const { amount, from, to } = order
        return chance(0.5)
          ? client("balance", from, async (redis) => Number(await redis.hget("accounts", from)))
          : client(
            "transfer",
            order,
            async (redis) => await redis.eval(transfer, 1, "accounts", from, to, amount) === 1
          )
      })))
  },

  "redis-pool": pool((redis) => redis.spop("idle")),
  "redis-pool-timeouts": pool((redis) => lossy(redis.spop("idle"))),
  // The fault: two clients may see the same connection before either removes it.
  "redis-pool-bad": pool(async (redis) => {
    const connection = await redis.srandmember("idle")
    if (connection !== null) await redis.srem("idle", connection)
    return connection
  }),

  "redis-cache": async (connect) => {
    const put = `if redis.call("SISMEMBER", KEYS[1], ARGV[1]) == 0 and redis.call("SCARD", KEYS[1]) == ${CACHED} then
      redis.call("SPOP", KEYS[1]) end; redis.call("SADD", KEYS[1], ARGV[1])`
    await Promise.all((await connect(4)).map((client) =>
      repeat(100, async () => {
        const n = below(8)
        if (chance(0.4)) await client("put", n, async (redis) => void await redis.eval(put, 1, "cache", n))
        else await client("has", n, async (redis) => await redis.sismember("cache", n) === 1)
        await pause()
      })
    ))
  }
}
