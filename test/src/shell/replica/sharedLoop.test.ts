// Goal: the groups of a process share their turns, and no group can hold up another. Method: three processes with two
// groups each, on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { onTwoGroups } from "./twoGroups.ts"

const together = (effects) => Effect.all(effects, { concurrency: "unbounded" })

test("a turn starts the saves of all groups, and then writes their messages at once", () =>
  onTwoGroups(function*({ a, b, events }) {
    yield* together([a.ask(1), b.ask(1)])
    expect(events).toEqual(["save a", "save b", "write 4"])
  }))

test("a group that cannot commit delays no write of another", () =>
  onTwoGroups(function*({ a, b, disks, now }) {
    disks.a.closeUnsafe()
    yield* Effect.forkChild(together(Array.from({ length: 50 }, () => a.ask(1))))
    yield* Effect.sleep(1)
    const start = now()
    expect(yield* b.ask(1)).toEqual({ type: "replied", reply: 1 })
    expect(now() - start).toBeCloseTo(3)
  }))

test.each([[0, 1], [5, 0]])(
  "beside %i entries of another group, a busy group sends %i more batches",
  (others, more) =>
    onTwoGroups(function*({ a, b }) {
      yield* Effect.forkChild(together([b.ask(1), ...Array.from({ length: others }, () => a.ask(1))]))
      const before = yield* Effect.delay(b.status, 1)
      yield* Effect.forkChild(b.ask(1))
      expect((yield* Effect.delay(b.status, 1)).lastIndex - before.lastIndex).toBe(more)
    })
)

test("an error in a turn stops its own group, and no other", () =>
  onTwoGroups(function*({ a, b }) {
    a.onApplied(() => {
      throw new Error("a defect")
    })
    const [first, second] = yield* together([a.ask(1), b.ask(1)])
    expect([first.type, second.type]).toEqual(["notLeader", "replied"])
    expect(String(yield* Effect.exit(a.failed))).toContain("a defect")
    expect(yield* b.ask(1)).toEqual({ type: "replied", reply: 2 })
  }))
