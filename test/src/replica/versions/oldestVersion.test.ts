// Goal: a server refuses data from before `oldestVersion` that a leader sends. Method: real replicas on virtual time.
import { Effect, Schema } from "effect"
import { expect, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { founders, onGroup } from "./group.ts"

const price = { name: "price", state: Schema.Int, command: Schema.Int, initial: 0, apply: (_, n) => [n, null] }
const euros = defineMachine({ ...price, version: 1 })
const cents = defineMachine({ ...price, version: 2, oldestVersion: 2 })

test.each(["apply entry", "read the snapshot"])(
  "a new server that cannot %s stops until previous is back",
  (what) =>
    onGroup(euros, function*(group) {
      yield* group.stop("s3")
      yield* group.submit(12)
      if (what === "read the snapshot") yield* (yield* group.leader).snapshot
      yield* group.start("s3", cents)
      yield* Effect.sleep(3000)
      expect(group.stopped.get("s3")).toMatch(new RegExp(`cannot ${what}.*oldestVersion is 2`))
      const migrating = defineMachine({ ...cents, previous: euros, migrate: (n) => 100 * n })
      for (const id of founders.toReversed()) yield* group.start(id, migrating)
      expect(yield* group.settled(5000)).toEqual(founders.map(() => [2, 1200]))
    })
)
