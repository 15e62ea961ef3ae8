// Goal: while a moment is held nothing is taken, and it counts only if every group was led by the same server all the while. Method: groups that
// are no more than an index and a term.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { makeConsistentCuts } from "../../../../src/shell/backup/ConsistentCut.ts"
import type { ConsistentCuts, Source } from "../../../../src/shell/backup/ConsistentCut.ts"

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
  return Effect.runPromise(Effect.scoped(Effect.gen(function*() {
    const moments = yield* makeConsistentCuts((name) => name === "1" ? source : undefined)
    yield* Effect.gen(() => story(moments, group))
  })))
}

test("requests wait until all groups have been looked at; what was taken is handed out once", () =>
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

test("another leader would have held nothing up", () =>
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

test("whoever makes the backup may be gone: then requests go on by themselves, and the moment is over", () =>
  held(function*(moments) {
    yield* moments.hold("a")
    yield* moments.take("a", ["1"])
    yield* moments.pass(Effect.void)
    expect(yield* moments.release("a")).toBe("requests have waited too long")
    expect(yield* moments.take("a", ["1"])).toBe("requests have waited too long")
  }))
