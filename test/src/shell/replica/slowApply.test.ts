// Goal: a slow machine keeps its leader, and a short replay. Method: a counter whose work takes virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { ReplicaStatus } from "../../../../src/shell/replica/Replica.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

interface Burst {
  readonly commands: number
  readonly applyMs: number
  readonly snapshotMs?: number
  readonly stageMs?: number
  /** Whether the machine has a size in bytes, as those of the store do. */
  readonly hasSize?: boolean
  readonly maxRaftStateBytes?: number
}

interface Outcome {
  readonly newTerms: number
  /** The longest time in which no timer of the process ran. */
  readonly longestPauseMs: number
  readonly snapshotsPerServer: number
  readonly statuses: ReadonlyArray<ReplicaStatus>
}

const burst = (
  { applyMs, commands, hasSize = false, maxRaftStateBytes = 4e6, snapshotMs = 0, stageMs = 1 }: Burst
): Outcome => {
  let block: ((ms: number) => void) | undefined
  let snapshots = 0
  // A write that outlasts two election timeouts would be a stalled disk.
  const electionTimeout = { min: 300, max: Math.max(600, stageMs) }
  const machine: typeof counter = {
    ...counter,
    ...hasSize && { size: { bytes: () => 8, grows: () => false } },
    apply: (...input) => {
      block?.(applyMs)
      return counter.apply(...input)
    },
    *piecesOf(sum) {
      snapshots++
      for (let ms = 0; ms < snapshotMs; ms += 5) {
        block?.(5)
        yield " "
      }
      yield String(sum)
    }
  }
  return onVirtualCluster(machine, { maxRaftStateBytes, electionTimeout }, function*(cluster) {
    const { replica } = yield* cluster.leader()
    const { term } = yield* replica.status
    block = cluster.block
    for (const member of cluster.members) member.stageMs = stageMs
    let longestPauseMs = 0
    yield* Effect.gen(function*() {
      const before = cluster.now()
      yield* Effect.sleep(10)
      longestPauseMs = Math.max(longestPauseMs, cluster.now() - before)
    }).pipe(Effect.forever, Effect.forkChild)
    yield* Effect.all(Array.from({ length: commands }, () => replica.ask(1)), { concurrency: "unbounded" })
    yield* Effect.sleep(10_000)
    const statuses = yield* Effect.forEach(cluster.members, (member) => member.replica.status)
    expect(statuses).toMatchObject(statuses.map(() => ({ sum: commands })))
    const newTerms = Math.max(...statuses.map((status) => status.term)) - term
    return { newTerms, longestPauseMs, snapshotsPerServer: snapshots / statuses.length, statuses }
  })
}

test("timers run during a burst of slow commands, and the term stays", () => {
  const { longestPauseMs, newTerms } = burst({ commands: 1000, applyMs: 5 })
  expect(newTerms).toBe(0)
  expect(longestPauseMs).toBeLessThan(100)
})

test("an entry that outlasts the election timeout is still applied once", () => {
  expect(burst({ commands: 1, applyMs: 1000 }).longestPauseMs).toBeGreaterThanOrEqual(1000)
})

test.each([false, true])("a small log is compacted once its replay would take two seconds (size: %s)", (hasSize) => {
  const { snapshotsPerServer, statuses } = burst({ commands: 1000, applyMs: 5, hasSize })
  expect(snapshotsPerServer).toBe(2)
  for (const { lastApplied, snapshotIndex } of statuses) expect(5 * (lastApplied - snapshotIndex)).toBeLessThan(2000)
})

test.each([{ snapshotMs: 1000 }, { stageMs: 4000 }])("a costly snapshot is taken less often: %o", (cost) => {
  expect(burst({ commands: 1000, applyMs: 5, ...cost }).snapshotsPerServer).toBe(1)
})

test("the wait for the disk does not multiply the limit on the replay time", () => {
  expect(burst({ commands: 1000, applyMs: 5, stageMs: 1100 }).snapshotsPerServer).toBe(2)
})

test("the members of a group reach the limit on the replay time one after the other", () => {
  const indexes = burst({ commands: 500, applyMs: 5 }).statuses.map(({ snapshotIndex }) => snapshotIndex)
  expect(indexes[0]! - indexes[1]!).toBeGreaterThan(20)
  expect(indexes[1]! - indexes[2]!).toBeGreaterThan(20)
})

test("a server that never compacts takes no snapshot for a slow log", () => {
  expect(burst({ commands: 1000, applyMs: 5, maxRaftStateBytes: -1 }).snapshotsPerServer).toBe(0)
})
