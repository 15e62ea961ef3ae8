// ioredis as it comes. See Clients.slow.test.ts.
import { createRequire } from "node:module"
import { say, trials } from "./trials.mjs"

const [port, mode, folder] = process.argv.slice(2)
const { Redis } = createRequire(`${folder}/`)("ioredis")
const open = (options = {}) => new Redis({ port: Number(port), host: "127.0.0.1", ...options }).on("error", () => {})
const redis = open()
const other = open({ db: 1 })

await trials(mode, {
  set: (key, value) => redis.set(key, value),
  get: (key) => redis.get(key),
  setIfAbsent: async (key, value) => await redis.set(key, value, "NX") === "OK",
  remove: (keys) => redis.del(...keys),
  evaluate: (script, key, value) => redis.eval(script, 1, key, value),
  transaction: async (pairs) => {
    const multi = redis.multi()
    for (const [key, value] of pairs) multi.set(key, value)
    return (await multi.exec()).map(([error, answer]) => error ?? answer)
  },
  watched: async (key, change) => {
    const own = open()
    await own.watch(key)
    await change()
    const answers = await own.multi().set(key, "mine").exec()
    own.disconnect()
    return answers !== null
  },
  add: (key, n) => n === 1 ? redis.incr(key) : n < 0 ? redis.decrby(key, -n) : redis.incrby(key, n),
  setAll: (pairs) => redis.mset(Object.fromEntries(pairs)),
  getAll: (keys) => redis.mget(keys),
  scan: async (match) => {
    const found = []
    for await (const keys of redis.scanStream({ match })) found.push(...keys)
    return found
  },
  pipeline: async (pairs) => {
    const pipeline = redis.pipeline()
    for (const [key, value] of pairs) pipeline.set(key, value)
    return (await pipeline.exec()).every(([error]) => error === null)
  },
  setFor: (key, value, seconds) => redis.set(key, value, "EX", seconds),
  left: (key) => redis.ttl(key),
  lock: async (key, token, milliseconds) => await redis.set(key, token, "PX", milliseconds, "NX") === "OK",
  expire: (key, seconds, condition) => redis.expire(key, seconds, condition),
  endOf: (key) => redis.expiretime(key),
  call: (words) => redis.call(...words),
  setInOtherDatabase: (key, value) => other.set(key, value)
})
redis.disconnect()
other.disconnect()
say("end")
