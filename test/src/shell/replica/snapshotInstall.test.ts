// Goal: a follower decodes a large snapshot in slices, and nothing sees its old state under the new index.
// Method: replicas on virtual time, with a machine whose decoding the test holds back.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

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

    const halfway = yield* Effect.forkChild(Effect.callback<void>((resume) => {
      decoding.onSlice = () => resume(Effect.void)
    }).pipe(Effect.andThen(Effect.yieldNow), Effect.andThen(Effect.gen(function*() {
      const done = decoding.done
      const read = yield* follower.replica.read("stale", (sum) => sum)
      return { done, read, applied: yield* follower.replica.applied }
    }))))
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
