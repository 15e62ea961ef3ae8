// Libraries of npm for locks and for limits of rates as they come, on ioredis. See Clients.slow.test.ts.
import { createRequire } from "node:module"
import { say } from "./trials.mjs"

const [port, , folder, root] = process.argv.slice(2)
const from = createRequire(`${folder}/`)
const { Redis } = createRequire(`${root}/`)("ioredis")
const redis = new Redis({ port: Number(port), host: "127.0.0.1" }).on("error", () => {})

const check = async (name, work) => {
  const lost = async (promise) => {
    try {
      await promise
      return false
    } catch {
      return true
    }
  }
  try {
    const got = await work(lost)
    say(`${name}: ${got === true ? "ok" : JSON.stringify(got)}`)
  } catch (error) {
    say(`${name}: ${error.message.split("\n")[0]}`)
  }
}

await check("redlock", async (lost) => {
  const Redlock = from("redlock")
  const locks = new Redlock([redis], { retryCount: 0 })
  const lock = await locks.lock(["redlock a", "redlock b"], 60_000)
  const refused = await lost(locks.lock("redlock b", 60_000))
  const extended = await lock.extend(90_000)
  const left = await redis.ttl("redlock a")
  await extended.unlock()
  return refused && left > 60 && await redis.exists("redlock a", "redlock b") === 0
})
await check("redis-semaphore", async (lost) => {
  const { Mutex } = from("redis-semaphore")
  const options = { lockTimeout: 600_000, refreshInterval: 100, acquireTimeout: 50, onLockLost: () => {} }
  const [mutex, other] = [new Mutex(redis, "semaphore", options), new Mutex(redis, "semaphore", options)]
  await mutex.acquire()
  // It is renewed all the time.
  await redis.expire("mutex:semaphore", 300)
  while (await redis.ttl("mutex:semaphore") <= 300) await new Promise((resolve) => setTimeout(resolve, 50))
  const refused = await lost(other.acquire())
  await mutex.release()
  await other.acquire()
  await other.release()
  return refused && await redis.exists("mutex:semaphore") === 0
})
await check("rate-limiter-flexible", async (lost) => {
  const { RateLimiterRedis } = from("rate-limiter-flexible")
  const limiter = new RateLimiterRedis({ storeClient: redis, points: 3, duration: 3600 })
  const { remainingPoints } = await limiter.consume("somebody", 2)
  await limiter.consume("somebody")
  return remainingPoints === 1 && await lost(limiter.consume("somebody"))
    && await lost(limiter.consume("somebody else", 4))
})
redis.disconnect()
say("end")
