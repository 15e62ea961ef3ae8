// Goal: a server refuses older data that a leader sends, unless `oldestVersion` admits it. Method: real replicas on
// virtual time.
import { Effect } from "effect"
import { describe, expect, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { founders, onGroup } from "./group.ts"
import { cents, euros, servingWithoutOldestVersion, unconverted } from "./prices.ts"

describe.each([
  ["without oldestVersion", cents, "the data has version 1 of price, .* set oldestVersion to 1"],
  ["with oldestVersion 2", defineMachine({ ...cents, oldestVersion: 2 }), "oldestVersion is 2"]
])("an empty server %s", (_, machine, reason) => {
  test.each(["apply entry", "read the snapshot"])(
    "cannot %s, and stops until previous is back",
    (what) =>
      onGroup(euros, function*(group) {
        yield* group.stop("s3")
        yield* group.submit(12)
        if (what === "read the snapshot") yield* (yield* group.leader).snapshot
        yield* group.start("s3", machine)
        yield* Effect.sleep(3000)
        expect(group.stopped.get("s3")).toMatch(new RegExp(`cannot ${what}.*${reason}`))
        const migrating = defineMachine({ ...machine, previous: euros, migrate: (n) => 100 * n })
        for (const id of founders.toReversed()) yield* group.start(id, migrating)
        expect(yield* group.settled(5000)).toEqual(founders.map(() => [2, 1200]))
      })
  )
})

test("a move without previous takes a snapshot, so oldestVersion can be deleted after a crash", () => {
  expect(servingWithoutOldestVersion()).toBe(3)
})

test("canDeletePrevious tells when oldestVersion can be deleted", () =>
  onGroup(euros, function*(group) {
    yield* group.submit(12)
    for (const id of founders) {
      yield* group.start(id, unconverted)
      yield* Effect.sleep(3000)
      expect(yield* group.members.get("s1").replica.canDeletePrevious).toBe(id === "s3")
    }
  }))
