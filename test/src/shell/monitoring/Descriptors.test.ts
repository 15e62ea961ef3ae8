// Goal: the ports together never get the descriptors of storage and peers. Method: budgets for many limits and clusters.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { budgetFor, reservedDescriptors } from "../../../../src/shell/monitoring/Descriptors.ts"

const clusterOf = (servers: number, groups: number, maxRaftStateBytes = 4_000_000): Parameters<typeof budgetFor>[0] => {
  const ids = Array.from({ length: servers }, (_, n) => `s${n + 1}`)
  const address = { host: "127.0.0.1", port: 1 }
  const timing = { electionTimeout: { min: 300, max: 600 }, heartbeatInterval: 60 }
  return {
    addresses: new Map(ids.map((id) => [id, { peers: address, clients: address }])),
    configuration: {
      ...timing,
      servers: ids,
      settings: servedSettings,
      maxRaftStateBytes,
      snapshotRatio: 2,
      maxStateBytes: 700e6
    },
    ...groups === 0
      ? {}
      : {
        sharing: {
          shards: 64,
          controller: ids,
          groups: new Map(Array.from({ length: groups }, (_, n) => [n + 1, ids]))
        }
      }
  }
}

test("the shares of the ports and the reserve fit into the limit, unless not even two clients fit", async () => {
  const clusters = fc.tuple(fc.integer({ min: 1, max: 30 }), fc.nat(20), fc.constantFrom(-1, 4_000_000))
  await fc.assert(
    fc.property(
      clusters,
      fc.oneof(fc.integer({ min: 20, max: 2000 }), fc.integer({ min: 20, max: 2 ** 20 })),
      (shape, limit) => {
        const cluster = clusterOf(...shape)
        const budget = budgetFor(cluster, limit)
        const shares = Object.values(budget) as ReadonlyArray<number>
        expect(shares.every((share) => Number.isInteger(share) && share >= 1)).toBe(true)
        if (budget.clients > 1)
          expect(shares.reduce((sum, share) => sum + share, reservedDescriptors(cluster, limit))).toBeLessThanOrEqual(
            limit
          )
      }
    )
  )
})

test.each([[1024, 661], [16_384, 10_000], [65_536, 10_000]])(
  "three unsharded servers with %d descriptors each admit %d clients",
  (limit, clients) => expect(budgetFor(clusterOf(3, 0), limit).clients).toBe(clients)
)
