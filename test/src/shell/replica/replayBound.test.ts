// Goal: a start of the store replays a bounded number of entries, however small they are. Method: the limit's values,
// and replicas on virtual time whose counter has a size, as the store's machines do.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { entryLimit } from "../../../../src/shell/replica/Compaction.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { Member } from "./virtualCluster.ts"

const members = ["s1", "s2", "s3"]
const sized: typeof counter = { ...counter, size: { bytes: () => 8, grows: () => false } }
const megabyte = " ".repeat(1e6)

const write = ({ replica }: Member<number>, count: number): Effect.Effect<unknown> =>
  Effect.all(Array.from({ length: count }, () => replica.ask(1)), { concurrency: "unbounded" })

test.each([
  { id: "s1", megabytes: 0, maxRaftStateBytes: 4e6, snapshotRatio: 2, limit: 250_000 },
  { id: "s3", megabytes: 0, maxRaftStateBytes: 4e6, snapshotRatio: 2, limit: 216_667 },
  { id: "s1", megabytes: 120, maxRaftStateBytes: 4e6, snapshotRatio: 2, limit: 600_000 },
  { id: "s3", megabytes: 120, maxRaftStateBytes: 4e6, snapshotRatio: 2, limit: 520_000 },
  { id: "s1", megabytes: 120, maxRaftStateBytes: 4e6, snapshotRatio: 8, limit: 2_400_000 },
  { id: "s1", megabytes: 120, maxRaftStateBytes: 1e9, snapshotRatio: 0, limit: 2_500_000 },
  { id: "s1", megabytes: 120, maxRaftStateBytes: -1, snapshotRatio: 2, limit: Infinity }
])("the limit on entries follows the limit in bytes: %j", ({ id, limit, megabytes, ...configuration }) => {
  const snapshot = { members, data: Array.from({ length: megabytes }, () => megabyte) }
  expect(Math.round(entryLimit(configuration, { id, members, snapshot }))).toBe(limit)
})

test("members take a snapshot of many small entries in turn, and a replaying member takes it last", () => {
  let compacts = false
  let block: ((ms: number) => void) | undefined
  const apply: typeof counter.apply = (sum, index, entry) => {
    if (index % 1000 === 0) block?.(10)
    return counter.apply(sum, index, entry)
  }
  // Only s3 starts without automatic snapshots, and so gets a log above the limit, as from an older version.
  const configure = (id: string): Partial<Configuration> => ({ maxRaftStateBytes: id !== "s3" || compacts ? 8e7 : -1 })
  onVirtualCluster({ ...sized, apply }, configure, function*(cluster) {
    const [s1, s2, s3] = cluster.members as [Member<number>, Member<number>, Member<number>]
    const first = yield* cluster.leader()
    const { term } = yield* first.replica.status
    for (let n = 0; n < 252; n++) yield* write(first, 1000)
    yield* Effect.sleep(1000)
    expect(yield* first.replica.status).toMatchObject({ role: "leader", term })
    for (const [{ replica }, limit] of [[s1, 250_000], [s2, 233_334]] as const) {
      const { snapshotIndex } = yield* replica.status
      expect(snapshotIndex).toBeGreaterThanOrEqual(limit)
      expect(snapshotIndex).toBeLessThan(limit + 1000)
    }

    yield* s3.stop
    compacts = true
    block = cluster.block
    yield* s3.start
    yield* Effect.sleep(10_000)
    expect((yield* s3.replica.status).snapshotIndex).toBeGreaterThan(252_000)
  })
})
