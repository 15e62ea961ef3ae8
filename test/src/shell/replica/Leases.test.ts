// Goal: a leader measures its lease on its present clock, and the limit on its rounds stalls no read. Method: replicas
// on virtual time.
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

const leaseMs = 100
const withLeases = { settings: { ...servedSettings, lease: 10 * leaseMs } }

it("a lease expires while the leader's process is blocked, before any timer or turn of its loop", () => {
  const served = onVirtualCluster(counter, withLeases, function*(cluster) {
    const { replica } = yield* cluster.leader()
    yield* Effect.sleep(2 * leaseMs)
    const servesAtOnce = (): boolean => {
      let isServed = false
      replica.readThen("lease", () => {}, ({ type }) => void (isServed = type === "replied"))
      return isServed
    }
    const before = servesAtOnce()
    cluster.block(leaseMs)
    return [before, servesAtOnce()]
  })
  expect(served).toEqual([true, false])
})

it("reads that only heartbeats confirm wait for no heartbeat interval, even if the network takes no time", () => {
  const slowestMs = onVirtualCluster(counter, withLeases, function*(cluster) {
    const { replica } = yield* cluster.leader()
    for (const member of cluster.members) Object.assign(member, { delay: () => 0, loses: () => true })
    yield* Effect.sleep(leaseMs)
    const times: Array<number> = []
    for (let n = 0; n < 10; n++) {
      const began = cluster.now()
      expect((yield* replica.read("linearizable", () => {})).type).toBe("replied")
      times.push(cluster.now() - began)
    }
    return Math.max(...times)
  })
  expect(slowestMs).toBeCloseTo(1, 1)
})
