// Goal: a prompt subscriber on a follower does not wait for a heartbeat, and nobody else pays for that. Method: three
// counters on virtual time, where a message and a save take 1 ms each.
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { lapseMs } from "../../../../src/shell/replica/CommitNotices.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { Member } from "./virtualCluster.ts"

/** How many of 10 lone writes each follower has applied 3 ms after the acknowledgement. */
const appliedSoon = Effect.fnUntraced(function*(leader: Member<number>, followers: ReadonlyArray<Member<number>>) {
  const counts = followers.map(() => 0)
  for (let write = 0; write < 10; write++) {
    yield* leader.replica.ask(1)
    const { index } = yield* leader.replica.applied
    yield* Effect.sleep(3)
    for (const [n, { replica }] of followers.entries()) if ((yield* replica.applied).index === index) counts[n]!++
    yield* Effect.sleep(17)
  }
  return counts
})

/** A regular heartbeat may come at the right moment for one write in three. */
const few: unknown = expect.toSatisfy((count: number) => count <= 4)

it("only a follower with a prompt subscriber hears of a commit at once, for as long as it has one", () =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const first = yield* leader()
    const followers = members.filter((member) => member !== first)
    yield* Effect.sleep(200)
    const [once, kept] = [1, 2].map(() => followers[0]!.replica.subscribe(() => {}, { isPrompt: true }))
    followers[1]!.replica.subscribe(() => {})
    expect(yield* appliedSoon(first, followers)).toEqual([10, few])
    once!()
    once!()
    yield* Effect.sleep(2 * lapseMs)
    expect(yield* appliedSoon(first, followers)).toEqual([10, few])
    kept!()
    yield* Effect.sleep(lapseMs + 10)
    expect(yield* appliedSoon(first, followers)).toEqual([few, few])
  }))

it("a new leader is asked at once", () =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const first = yield* leader()
    const [next, follower] = members.filter((member) => member !== first)
    yield* Effect.sleep(200)
    follower!.replica.subscribe(() => {}, { isPrompt: true })
    yield* first.replica.transfer(next!.id)
    yield* leader([next!])
    expect(yield* appliedSoon(next!, [follower!])).toEqual([10])
  }))
