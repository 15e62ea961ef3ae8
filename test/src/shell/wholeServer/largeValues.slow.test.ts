// Goal: a write of the largest value succeeds, and deposes no leader. Method: real processes, on links that take longer
// for such a value than the election timeout and than the client's retry timeout.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { network } from "../../../../check/runs/nemesis/Network.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

const megabyte = 2 ** 20

test("a value of 8 MiB on links of 0.5 MiB/s is written, is in the log once, and causes no election", async () => {
  const cluster = await ServedCluster.make()
  const portOf = (address: string) => Number(address.split(":")[1])
  const program = Effect.gen(function*() {
    const wires = yield* network(
      new Map(cluster.ids.map((id) => [id, portOf(cluster.ports[id]!.peers)])),
      new Random(1)
    )
    for (const id of cluster.ids) {
      const reached = (j: string) => j === id ? cluster.ports[j]!.peers : `127.0.0.1:${wires.port(id, j)}`
      cluster.configure(id, {
        servers: Object.fromEntries(cluster.ids.map((j) => [j, { ...cluster.ports[j], peers: reached(j) }])),
        electionTimeout: { min: 6000, max: 9600 }
      })
    }
    wires.make({ bytesPerSecond: megabyte / 2 })
    cluster.start()
    yield* Effect.promise(async () => {
      const leader = await cluster.leader()
      const before = await cluster.statusOf(leader)
      const client = cluster.client()
      await client.put("k", "v".repeat(8 * megabyte))
      const after = await cluster.statusOf(leader)
      expect(after).toMatchObject({ role: "leader", term: before!.term, keys: 1 })
      expect(after!.logBytes).toBeLessThan(16 * megabyte)
      expect(wires.toll().throttled).toBeGreaterThan(0)
      await client.close()
    })
  })
  try {
    await Effect.runPromise(Effect.scoped(program))
  } finally {
    await cluster.remove()
  }
})
