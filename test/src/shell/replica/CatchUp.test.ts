// Goal: a follower on a slow link catches up under steady writes, or is reported. Method: replicas on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { long } from "../../../support/long.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { Member } from "./virtualCluster.ts"

/** Each entry has 100 bytes, and the snapshot has this many chunks. */
const machineOf = (chunks: number) => ({
  ...counter,
  encode: (n: number) => String(n).padStart(100),
  piecesOf: (sum: number) => [...Array.from({ length: chunks - 1 }, () => " ".repeat(100)), String(sum)]
})
const maxRaftStateBytes = 2000
const configuration = { maxRaftStateBytes, snapshotRatio: 0, settings: { ...servedSettings, chunkSize: 1 } }
const slowLink = ({ message }: Parcel) => message.type === "InstallSnapshotRequest" ? 200 : 1

/** Writes every 100 ms, so that a snapshot is due every two seconds. Returns the largest size of the log. */
const write = Effect.fnUntraced(function*({ replica }: Member<number>, seconds: number) {
  let largest = 0
  for (let n = 0; n < 10 * seconds; n++) {
    expect(yield* Effect.delay(replica.ask(1), 100)).toMatchObject({ type: "replied" })
    largest = Math.max(largest, (yield* replica.status).logBytes)
  }
  return largest
})

test("a transfer that outlasts several snapshot intervals completes, and compaction resumes after it", () =>
  onVirtualCluster(machineOf(40), configuration, function*({ leader, members }) {
    const first = yield* leader()
    const follower = members.find((one) => one !== first)!
    follower.delay = () => Infinity
    expect(yield* write(first, 5)).toBeLessThan(1.2 * maxRaftStateBytes)
    follower.delay = slowLink
    yield* write(first, 15)
    expect((yield* follower.replica.status).lastApplied).toBeGreaterThan((yield* first.replica.status).lastApplied - 3)
    expect(yield* write(first, 15)).toBeLessThan(1.2 * maxRaftStateBytes)
    expect(yield* first.replica.status).not.toHaveProperty("lagging")
    expect(yield* follower.replica.status).not.toHaveProperty("catchingUp")
  }))

test(
  "a follower that cannot catch up is reported by both sides, and the leader's log stays bounded",
  long,
  () =>
    onVirtualCluster(machineOf(200), configuration, function*({ leader, members }) {
      const first = yield* leader()
      const follower = members.find((one) => one !== first)!
      follower.delay = () => Infinity
      yield* write(first, 15)
      expect(yield* first.replica.status).not.toHaveProperty("lagging")
      follower.delay = (parcel) => 5 * slowLink(parcel)
      expect(yield* write(first, 80)).toBeLessThan(21 * maxRaftStateBytes)
      expect(yield* first.replica.status).toMatchObject({ lagging: [follower.id] })
      expect(yield* follower.replica.status).toMatchObject({ catchingUp: true })
      expect(first.lines.filter((line) => line.startsWith(`${follower.id} does not catch up`))).toHaveLength(1)

      follower.delay = () => 1
      yield* write(first, 5)
      expect(yield* first.replica.status).not.toHaveProperty("lagging")
      expect(yield* follower.replica.status).not.toHaveProperty("catchingUp")
      expect(first.lines).toContain(`${follower.id} has caught up`)
    })
)

test("a follower that stops in the middle of a transfer postpones compaction only for a while", () =>
  onVirtualCluster(machineOf(40), configuration, function*({ leader, members }) {
    const first = yield* leader()
    const follower = members.find((one) => one !== first)!
    follower.delay = () => Infinity
    yield* write(first, 5)
    follower.delay = slowLink
    yield* write(first, 2)
    follower.delay = () => Infinity
    yield* write(first, 14)
    expect(yield* write(first, 5)).toBeLessThan(1.2 * maxRaftStateBytes)
  }))
