// Goal: every server serves reads in every mode, and reads add no log entries. Method: real processes, with leases.
import { connect as connectTo } from "node:net"
import { text } from "node:stream/consumers"
import { expect, test } from "vitest"
import { connect } from "../../../../entries/client.ts"
import { readModes } from "../../../../src/client/ReadMode.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

/** What a plain Redis client is answered that sends so many commands at once. */
const plainly = async (port: number, command: string, count: number): Promise<string> => {
  const socket = connectTo(port, "127.0.0.1")
  socket.end(`${command}\r\n`.repeat(count))
  return text(socket)
}

test("each server serves reads in every mode, also to Redis clients, without log entries", async () => {
  const cluster = await ServedCluster.make({ settings: { lease: 9_000 } })
  const clients = cluster.ids.map((id) => connect({ servers: [cluster.ports[id]!.clients], patience: 300_000 }))
  try {
    cluster.start()
    await clients[0]!.put("k", "v")
    const before = (await cluster.statusOf(await cluster.leader()))!.lastIndex
    const count = 50
    for (const client of clients) {
      for (const read of readModes) {
        // What is stale there may not have come yet.
        await expect.poll(() => client.get("k", { read }), { timeout: 60_000 }).toBe("v")
        const all = await Promise.all(Array.from({ length: count }, () => client.get("k", { read })))
        expect(new Set(all)).toEqual(new Set(["v"]))
      }
    }
    for (const id of cluster.ids) {
      const port = Number(cluster.ports[id]!.clients.split(":")[1])
      expect(await plainly(port, "GET k", count)).toBe("$1\r\nv\r\n".repeat(count))
      expect(await plainly(port, "EXISTS k none", count)).toBe(":1\r\n".repeat(count))
    }
    // Another leader may have begun its term meanwhile.
    expect((await cluster.statusOf(await cluster.leader()))!.lastIndex - before).toBeLessThan(count)
  } finally {
    await Promise.all(clients.map((client) => client.close()))
    await cluster.remove()
  }
})

test("in a sharded cluster, each server of a key's group serves linearizable, follower and stale reads", async () => {
  const cluster = await ServedCluster.make({ shards: 2, groups: { 1: ["s1", "s2", "s3"] } })
  const client = cluster.client()
  try {
    cluster.start()
    await until(
      "a first configuration",
      async () =>
        (await cluster.admin("join", "1")).code === 0
        || (await cluster.admin("config")).stdout.startsWith("configuration 1\n")
    )
    const count = 50
    for (const id of cluster.ids) {
      const port = Number(cluster.ports[id]!.clients.split(":")[1])
      await client.put("k", id)
      const value = `$2\r\n${id}\r\n`.repeat(count)
      // A server that has just lost its leader says so.
      for (const mode of ["linearizable", "follower"])
        await expect.poll(() => plainly(port, `LOCKSTEP.READ ${mode} k`, count), { timeout: 60_000 }).toBe(value)
      await expect.poll(() => plainly(port, "LOCKSTEP.READ stale\r\nGET k", 1), { timeout: 60_000 }).toBe(
        `+OK\r\n$2\r\n${id}\r\n`
      )
    }
  } finally {
    await client.close()
    await cluster.remove()
  }
})
