// Goal: a follower decodes a large snapshot in slices, and nothing sees its old state under the new index.
// Method: replicas on virtual time, with a machine whose decoding the test holds back.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { VirtualCluster } from "./virtualCluster.ts"

test("a follower replicates while it decodes a snapshot, and serves nothing from the old state", () => {
  const slices = 1000
  const decoding = { done: 0, onSlice: () => {} }
  const machine = {
    ...counter,
    *restore(pieces: ReadonlyArray<string>) {
      for (; decoding.done < slices; decoding.done++) yield decoding.onSlice()
      return counter.fromPieces(pieces)
    }
  }
  onVirtualCluster(machine, {}, function*({ leader, members }) {
    const first = yield* leader()
    const follower = members.find((one) => one !== first)!
    follower.delay = () => Infinity
    yield* first.replica.ask(5)
    yield* first.replica.snapshot
    yield* first.replica.ask(2)

    const halfway = yield* Effect.forkChild(
      Effect.callback<void>((resume) => {
        decoding.onSlice = () => resume(Effect.void)
      }).pipe(
        Effect.andThen(Effect.yieldNow),
        Effect.andThen(Effect.gen(function*() {
          const done = decoding.done
          const read = yield* follower.replica.read("stale", (sum) => sum)
          return { done, read, applied: yield* follower.replica.applied }
        }))
      )
    )
    follower.delay = () => 1
    const { applied, done, read } = yield* Fiber.join(halfway)
    expect(done).toBeLessThan(slices / 2)
    expect(read).toEqual({ type: "notLeader", leader: first.id, reason: `${follower.id} is installing a snapshot` })
    // The no-op and the first write are the entries 1 and 2.
    expect([[3, 5], [4, 7]]).toContainEqual([applied.index, applied.state])
    yield* Effect.sleep(200)
    expect(yield* follower.replica.read("follower", (sum) => sum)).toEqual({ type: "replied", reply: 7 })
  })
})

/** Decoding goes on while `isHeld`. It takes no virtual time, and other fibers run between its slices. */
const heldMachine = (decoding: { isHeld: boolean; slices: number }) => ({
  ...counter,
  *restore(pieces: ReadonlyArray<string>) {
    while (decoding.isHeld || decoding.slices < 100) yield void decoding.slices++
    return counter.fromPieces(pieces)
  }
})

/** A follower that has missed a write of 5, which is now the end of the leader's snapshot. */
const behindSnapshot = Effect.fnUntraced(function*({ leader, members }: VirtualCluster<number>) {
  const first = yield* leader()
  const follower = members.find((one) => one !== first)!
  follower.delay = () => Infinity
  yield* first.replica.ask(5)
  yield* first.replica.snapshot
  return { first, follower }
})

test("a read that waits for an index is not answered from the old state when a snapshot brings that index", () =>
  onVirtualCluster(heldMachine({ isHeld: false, slices: 0 }), {}, function*(cluster) {
    const { first, follower } = yield* behindSnapshot(cluster)
    const read = yield* Effect.forkChild(follower.replica.read("follower", (sum) => sum))
    yield* Effect.sleep(10)
    follower.delay = () => 1
    expect(yield* Fiber.join(read)).toEqual({ type: "notLeader", leader: first.id })
    expect((yield* follower.replica.status).snapshotIndex).toBeGreaterThan(0)
  }))

test("a server that becomes the leader while it decodes a snapshot appends no request until it has the state", () => {
  const decoding = { isHeld: true, slices: 0 }
  const machine = heldMachine(decoding)
  onVirtualCluster(machine, {}, function*(cluster) {
    const { first, follower } = yield* behindSnapshot(cluster)
    const installing = yield* Effect.forkChild(
      Effect.callback<void>((resume) => {
        follower.delay = ({ message }) => {
          if (message.type === "InstallSnapshotRequest") resume(Effect.void)
          return 0
        }
      }),
      { startImmediately: true }
    )
    for (const member of cluster.members) member.saveMs = 0
    for (const member of cluster.members) if (member !== follower) member.delay = () => 0
    yield* Fiber.join(installing)
    const afterSlices = Effect.gen(function*() {
      for (let n = 0; n < 500; n++) yield* Effect.yieldNow
    })
    yield* afterSlices
    yield* Effect.forkChild(first.replica.transfer(follower.id))
    yield* afterSlices
    const { lastIndex, role } = yield* follower.replica.status
    const reply = yield* Effect.forkChild(follower.replica.ask(2))
    yield* afterSlices
    const later = yield* follower.replica.status
    decoding.isHeld = false
    expect(decoding.slices).toBeGreaterThan(100)
    expect([role, later.lastIndex]).toEqual(["leader", lastIndex])
    expect(yield* Fiber.join(reply)).toEqual({ type: "replied", reply: 7 })
  })
})

test("a second snapshot replaces one that is being decoded, and the server logs that", () => {
  const decoding = { isHeld: true, slices: 0 }
  onVirtualCluster(heldMachine(decoding), {}, function*(cluster) {
    const { first, follower } = yield* behindSnapshot(cluster)
    // Decoding takes no virtual time, so only the test moves the clock meanwhile.
    const installs = Effect.gen(function*() {
      const { snapshotIndex } = yield* first.replica.status
      follower.delay = () => 0
      while ((yield* follower.replica.status).snapshotIndex < snapshotIndex) {
        cluster.block(1)
        yield* Effect.yieldNow
      }
      follower.delay = () => Infinity
      return snapshotIndex
    })
    for (const member of cluster.members) Object.assign(member, { saveMs: 0, delay: () => 0 })
    yield* installs
    const applied = yield* Effect.forkChild(follower.replica.applied)
    yield* first.replica.ask(2)
    yield* first.replica.snapshot
    const index = yield* installs
    decoding.isHeld = false
    expect(yield* Fiber.join(applied)).toMatchObject({ index, state: 7 })
    expect(follower.lines.filter((line) => line.includes("snapshot")))
      .toEqual([`${follower.id} has installed a snapshot of 1 bytes, up to index ${index}`])
  })
})
