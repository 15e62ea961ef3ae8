// Goal: a subscriber never gets a follower's old state under the index of a snapshot. Method: replicas on virtual time.
// The leader changes while the test holds back the decoding of the snapshot.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { ReplicaStatus } from "../../../../src/shell/replica/Replica.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

test("a subscriber hears of a new leader only with the state of the snapshot that is being installed", () => {
  const decoding = { isHeld: true }
  const machine = {
    ...counter,
    *restore(pieces: ReadonlyArray<string>) {
      while (decoding.isHeld) yield
      return counter.fromPieces(pieces)
    }
  }
  onVirtualCluster(machine, {}, function*({ block, leader, members }) {
    const first = yield* leader()
    const [follower, second] = members.filter((one) => one !== first) as [typeof first, typeof first]
    follower.delay = () => Infinity
    yield* first.replica.ask(5)
    const snapshotIndex = yield* first.replica.snapshot
    const heard: Array<{ readonly state: number; readonly leader: string | null }> = []
    follower.replica.subscribe((applied) => {
      if (applied.index >= snapshotIndex) heard.push({ state: applied.state, leader: applied.leader })
    })

    // Decoding takes no virtual time, so only the test moves the clock meanwhile.
    const until = Effect.fnUntraced(function*(holds: (status: ReplicaStatus) => boolean) {
      for (let ms = 0; ms < 1000 && !holds(yield* follower.replica.status); ms++) {
        block(1)
        yield* Effect.yieldNow
      }
    })
    for (const member of members) Object.assign(member, { saveMs: 0, delay: () => 0 })
    yield* until((status) => status.snapshotIndex === snapshotIndex)
    yield* Effect.forkChild(first.replica.transfer(second.id))
    yield* until((status) => status.leader === second.id)
    const whileDecoding = yield* follower.replica.status
    decoding.isHeld = false
    yield* Effect.sleep(100)

    expect(whileDecoding).toMatchObject({ leader: second.id, snapshotIndex })
    expect(heard).toEqual([{ state: 5, leader: second.id }])
  })
})
