// Goal: requests wait while a backup takes a cut, and the cut is valid only if no group changes its leader meanwhile.
// Method: fake groups that have only an index and a term.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { makeConsistentCuts } from "../../../../src/shell/backup/ConsistentCut.ts"
import type { ConsistentCuts, Source } from "../../../../src/shell/backup/ConsistentCut.ts"
import { runOnVirtualTime } from "../../../support/virtualTime.ts"

interface Group {
  index: number
  term: number
  leads: boolean
}

const held = (story: (moments: ConsistentCuts, group: Group) => Generator<Effect.Effect<unknown>, void, never>) => {
  const group: Group = { index: 7, term: 2, leads: true }
  const source: Source = {
    term: Effect.sync(() => group.term),
    read: Effect.sync(() =>
      group.leads
        ? { type: "replied", reply: { index: group.index, pieces: () => [] } }
        : { type: "notLeader", leader: null }
    )
  }
  return runOnVirtualTime(Effect.scoped(Effect.gen(function*() {
    const moments = yield* makeConsistentCuts((name) => name === "1" ? source : undefined)
    yield* Effect.gen(() => story(moments, group))
  })))
}

test("requests wait until the release, and each captured state can be fetched once", () =>
  held(function*(moments, group) {
    expect(yield* moments.hold("a")).toBeUndefined()
    expect(yield* moments.hold("b")).toBe("another backup is being made")
    const asked: Fiber.Fiber<void> = yield* Effect.forkChild(moments.pass(Effect.sync(() => void group.index++)), {
      startImmediately: true
    })
    expect(yield* moments.take("a", ["1"])).toBeUndefined()
    expect(group.index).toBe(7)
    expect(yield* moments.release("a")).toBeUndefined()
    yield* Fiber.join(asked)
    expect(group.index).toBe(8)
    expect(moments.hand("a", "1")).toMatchObject({ index: 7, term: 2 })
    expect(moments.hand("a", "1")).toBeUndefined()
    expect(yield* moments.hold("b")).toBeUndefined()
  }))

test("a cut fails if this server is not the group's leader throughout", () =>
  held(function*(moments, group) {
    yield* moments.hold("a")
    expect(yield* moments.take("a", ["2"])).toBe("isn't in group 2")
    yield* moments.take("a", ["1"])
    group.term++
    expect(yield* moments.release("a")).toBe("group 1 has had another leader")
    yield* moments.hold("b")
    group.leads = false
    expect(yield* moments.take("b", ["1"])).toBe("doesn't lead group 1")
  }))

test("an abandoned cut times out, and the held requests continue", () =>
  held(function*(moments) {
    yield* moments.hold("a")
    yield* moments.take("a", ["1"])
    yield* moments.pass(Effect.void)
    expect(yield* moments.release("a")).toBe("requests have waited too long")
    expect(yield* moments.take("a", ["1"])).toBe("requests have waited too long")
  }))
