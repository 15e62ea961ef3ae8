// Goal: what needs whole servers of a lock's behaviour: limits, the quota, flushes, restarts and migrations, and both
// kinds of clients on one lock. Method: three processes. restoredEpochs.slow.test.ts has restores and a rebuild.
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { LockLost, Unavailable } from "../../../../entries/client.ts"
import type { Client } from "../../../../entries/client.ts"
import { defaultLimits } from "../../../../src/kv/Limits.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import type { Ask } from "../resp/redis/Redis.ts"
import { changeShards, joinGroups, layout, redisAt } from "./sharded.ts"

const maxStateBytes = 500_000
const ok = "+OK\r\n"
const patient = { lease: 600_000, patience: 600_000 }

describe.each([["without shards", false], ["with shards", true]])("%s", (_, isSharded) => {
  let cluster: ServedCluster
  let client: Client
  let ask: Ask

  beforeAll(async () => {
    cluster = await ServedCluster.make({ ...isSharded && layout, commandTimeout: layout.commandTimeout, maxStateBytes })
    cluster.start()
    await (isSharded ? joinGroups(cluster) : cluster.leader())
    client = cluster.client()
    ask = await redisAt(cluster, "s2")
  })

  afterAll(async () => {
    await client.close()
    await cluster.remove()
  })

  const lockByRedis = async (name: string): Promise<number> => {
    const reply = await ask(["LOCKSTEP.LOCK", name, "600000"])
    expect(reply).toMatch(/^:\d{15}\r\n$/)
    return Number(reply.slice(1))
  }

  const cycle = async (name: string): Promise<number> => {
    const { release, token } = await client.lock(name, patient)
    await release()
    return token
  }

  test("the library and Redis clients exclude each other, share the tokens, and leave no key", async () => {
    const held = await client.lock("job", patient)
    expect(await ask(["LOCKSTEP.LOCK", "job", "1000"])).toBe("$-1\r\n")
    expect(await ask(["KEYS", "*"])).toBe("*1\r\n$3\r\njob\r\n")
    expect(await ask(["PTTL", "job"])).toMatch(/^:\d{5,6}\r/)
    await held.release()
    const token = await lockByRedis("job")
    await expect(client.lock("job", { patience: 100 })).rejects.toThrow("another client holds the lock job")
    await expect(client.lock("job", { ...patient, signal: AbortSignal.timeout(400) })).rejects.toThrow()
    expect(await ask(["DELEX", "job", "IFEQ", `${token}`])).toBe(":1\r\n")
    expect([held.token < token, token < await cycle("job"), await ask(["DBSIZE"])]).toEqual([true, true, ":0\r\n"])
  })

  test("a lock with the longest name passes to a waiter, and a longer name is refused", async () => {
    const name = "n".repeat(defaultLimits.key)
    const held = await client.lock(name, patient)
    await held.put("pages", "1")
    const waiter = cycle(name)
    await expect(client.lock(name, { patience: 300 })).rejects.toThrow("another client holds")
    await held.release()
    expect(await waiter).toBeGreaterThan(held.token)
    await expect(client.lock(`${name}n`)).rejects.toThrow(`key longer than ${defaultLimits.key} bytes`)
  })

  test("a full store renews and releases locks, and refuses new ones", async () => {
    const [held, token] = [await client.lock("{full}a", { lease: 15_000 }), `${await lockByRedis("{full}b")}`]
    expect(await ask(["SET", "{full}", "x".repeat(maxStateBytes)])).toBe(ok)
    expect(await ask(["LOCKSTEP.LOCK", "{full}c", "1000"])).toMatch(/^-OOM/)
    await expect(client.lock("{full}c")).rejects.toThrow(Unavailable)
    expect(await ask(["SET", "{full}b", token, "IFEQ", token, "PX", "900000"])).toBe(ok)
    expect(await ask(["SET", "{full}b", "other", "IFEQ", token, "PX", "900000"])).toMatch(/^-OOM/)
    let least = Infinity
    await until("a renewal by the library", async () => {
      const left = Number((await ask(["PTTL", "{full}a"])).slice(1))
      least = Math.min(least, left)
      return left > least + 1000
    })
    await held.release()
    expect(await ask(["DELEX", "{full}b", "IFEQ", token])).toBe(":1\r\n")
    expect(await ask(["DEL", "{full}a", "{full}b", "{full}"])).toBe(":1\r\n")
  })

  test("tokens grow across flushes, a kill and migrations, and former holders are fenced", async () => {
    const restart = async (): Promise<void> => {
      await cluster.killAll()
      cluster.start()
      ask = await redisAt(cluster, "s2")
    }
    const move = (from: number, to: number) => async (): Promise<void> => {
      if (to === 1) await changeShards(cluster, { type: "join", groups: [to] })
      await changeShards(cluster, { type: "leave", groups: [from] })
    }
    let former = await client.lock("t", patient)
    for (const event of [() => ask(["FLUSHALL"]), restart, ...isSharded ? [move(1, 2), move(2, 1)] : []]) {
      await event()
      await until("a flush", async () => await ask(["FLUSHDB"]) === ok)
      const next = await client.lock("t", patient)
      expect(next.token).toBeGreaterThan(former.token)
      await expect(former.put("pages", "late")).rejects.toThrow(LockLost)
      await former.release()
      await next.put("pages", "2")
      former = next
    }
  })
})
