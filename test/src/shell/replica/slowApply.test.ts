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
  readonly snapshotBytes?: number
  readonly maxRaftStateBytes?: number
}

interface Outcome {
  readonly newTerms: number
  /** The longest time in which no timer of the process ran. */
  readonly longestPauseMs: number
  readonly snapshotsPerServer: number
  readonly statuses: ReadonlyArray<ReplicaStatus>
}

const burst = ({ applyMs, commands, maxRaftStateBytes = 4e6, snapshotBytes = 0, snapshotMs = 0 }: Burst): Outcome => {
  let block: ((ms: number) => void) | undefined
  let snapshots = 0
  const machine: typeof counter = {
    ...counter,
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
      yield String(sum).padStart(snapshotBytes)
    }
  }
  return onVirtualCluster(machine, { maxRaftStateBytes }, function*(cluster) {
    const { replica } = yield* cluster.leader()
    const { term } = yield* replica.status
    block = cluster.block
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

test("a small log is compacted once its replay would take two seconds", () => {
  const { snapshotsPerServer, statuses } = burst({ commands: 1000, applyMs: 5 })
  expect(snapshotsPerServer).toBe(2)
  for (const { lastApplied, snapshotIndex } of statuses) expect(5 * (lastApplied - snapshotIndex)).toBeLessThan(2000)
})

test.each([{ snapshotMs: 1000 }, { snapshotBytes: 1e7 }])("a costly snapshot is taken less often: %o", (cost) => {
  expect(burst({ commands: 1000, applyMs: 5, ...cost }).snapshotsPerServer).toBe(1)
})

test("a server that never compacts takes no snapshot for a slow log", () => {
  expect(burst({ commands: 1000, applyMs: 5, maxRaftStateBytes: -1 }).snapshotsPerServer).toBe(0)
})
