// node-redis as it comes. See Clients.slow.test.ts.
import { createRequire } from "node:module"
import { say, trials } from "./trials.mjs"

const [port, mode, folder] = process.argv.slice(2)
const { createClient, WatchError } = createRequire(`${folder}/`)("redis")
const open = (path = "") => createClient({ url: `redis://127.0.0.1:${port}${path}` }).on("error", () => {})
const redis = open()
await redis.connect()

await trials(mode, {
  set: (key, value) => redis.set(key, value),
  get: (key) => redis.get(key),
  setIfAbsent: async (key, value) => await redis.set(key, value, { condition: "NX" }) === "OK",
  remove: (keys) => redis.del(keys),
  evaluate: (script, key, value) => redis.eval(script, { keys: [key], arguments: [value] }),
  transaction: (pairs) => {
    const multi = redis.multi()
    for (const [key, value] of pairs) multi.set(key, value)
    return multi.exec()
  },
  watched: async (key, change) => {
    const own = open()
    await own.connect()
    await own.watch(key)
    await change()
    try {
      await own.multi().set(key, "mine").exec()
      return true
    } catch (error) {
      if (error instanceof WatchError) return false
      throw error
    } finally {
      own.destroy()
    }
  },
  add: (key, n) => n === 1 ? redis.incr(key) : n < 0 ? redis.decrBy(key, -n) : redis.incrBy(key, n),
  setAll: (pairs) => redis.mSet(pairs),
  getAll: (keys) => redis.mGet(keys),
  scan: async (match) => {
    const found = []
    for await (const keys of redis.scanIterator({ MATCH: match })) found.push(...keys)
    return found
  },
  pipeline: async (pairs) =>
    (await Promise.all(pairs.map(([key, value]) => redis.set(key, value)))).every((answer) => answer === "OK"),
  setFor: (key, value, seconds) => redis.setEx(key, seconds, value),
  left: (key) => redis.ttl(key),
  lock: async (key, token, milliseconds) => await redis.set(key, token, { PX: milliseconds, NX: true }) === "OK",
  expire: (key, seconds, condition) => redis.expire(key, seconds, condition),
  endOf: (key) => redis.expireTime(key),
  call: (words) => redis.sendCommand(words),
  setInOtherDatabase: async (key, value) => {
    const other = open("/1")
    try {
      // It goes on trying to connect for ever: it is told why by an event.
      const refused = new Promise((_, reject) => other.on("error", reject))
      await Promise.race([other.connect(), refused])
      await other.set(key, value)
    } finally {
      other.destroy()
    }
  }
})
redis.destroy()
say("end")
