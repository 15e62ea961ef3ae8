// Goal: the messages that wait for one group's hung disk leave room for the other groups of that process. Method: a
// follower of two groups with a small memory budget, on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { onTwoGroups } from "./twoGroups.ts"

/** Half of it holds about 30 messages with one entry each. */
const budgetBytes = 2 ** 14

test("a follower that drops the entries of a group with a hung disk still applies those of another group", () =>
  onTwoGroups(function*({ a, b, follower }) {
    follower.disks.a.closeUnsafe()
    for (let n = 0; n < 100; n++) yield* a.ask(1)
    expect((yield* follower.a.status).lastIndex).toBeLessThan((yield* a.status).lastIndex / 2)

    yield* b.ask(7)
    yield* Effect.sleep(200)
    expect((yield* follower.b.applied).state).toBe(7)
  }, budgetBytes))
