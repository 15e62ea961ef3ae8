// Goal: a backup counts only if requests were held from `hold` to `release`, under one leader in each group, and an
// abandoned backup holds nothing for long. Method: two groups that are an index and a term, on virtual time.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { makeConsistentCuts } from "../../../../src/shell/backup/ConsistentCut.ts"
import type { ConsistentCuts, Source } from "../../../../src/shell/backup/ConsistentCut.ts"
import { nowMs, runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

interface Group {
  term: number
  leads: boolean
  /** What happens while the group's state is read. */
  during: Effect.Effect<unknown>
}

const late = "requests have waited too long"

type Story = (moments: ConsistentCuts, groups: [Group, Group]) => Generator<Effect.Effect<unknown>, void, never>

const withGroups = (story: Story): void => {
  const group = (): Group => ({ term: 2, leads: true, during: Effect.void })
  const groups: [Group, Group] = [group(), group()]
  const sourceOf = (name: string): Source => {
    const one = groups[Number(name) - 1]!
    const reply = { index: 10 * Number(name), pieces: () => [] }
    return {
      term: Effect.sync(() => one.term),
      read: Effect.suspend(() =>
        Effect.as(one.during, one.leads ? { type: "replied", reply } : { type: "notLeader", leader: null })
      )
    }
  }
  runVirtually(Effect.flatMap(makeConsistentCuts(sourceOf), (moments) => Effect.gen(() => story(moments, groups))))
}

/** How long a request that arrives now is held. */
const heldMs = (moments: ConsistentCuts): Effect.Effect<number> =>
  Effect.flatMap(nowMs, (start) => Effect.map(moments.pass(nowMs), (end) => Math.round(end - start)))

test("requests are held only during a backup, and for two seconds if it is abandoned", () =>
  withGroups(function*(moments) {
    expect(yield* heldMs(moments)).toBe(0)
    yield* moments.hold("a")
    expect(yield* heldMs(moments)).toBe(2_000)
    expect(yield* heldMs(moments)).toBe(0)
    expect(yield* moments.hold("b")).toBeUndefined()
    const request: Fiber.Fiber<number> = yield* Effect.forkChild(heldMs(moments), { startImmediately: true })
    yield* Effect.sleep(100)
    yield* moments.release("b")
    expect(yield* Fiber.join(request)).toBe(100)
    expect(yield* moments.release("b")).toBe(late)
  }))

test("the timer of an earlier backup does not end a later one", () =>
  withGroups(function*(moments) {
    yield* moments.hold("a")
    yield* moments.release("a")
    yield* Effect.sleep(1_500)
    yield* moments.hold("b")
    expect(yield* heldMs(moments)).toBe(2_000)
  }))

test("a backup can neither take, release nor fetch what belongs to another one", () =>
  withGroups(function*(moments) {
    const fetch = Effect.sync(() => moments.hand("b", "1"))
    const stranger = Effect.all([moments.take("b", ["1"]), moments.release("b"), fetch])
    expect(yield* stranger).toEqual([late, late, undefined])
    yield* moments.hold("a")
    yield* moments.take("a", ["1", "2"])
    expect(yield* stranger).toEqual([late, late, undefined])
    expect(yield* heldMs(moments)).toBe(2_000)
    expect(["1", "2"].map((group) => moments.hand("a", group)?.index)).toEqual([10, 20])
  }))

test("a state is not taken if the term changes while it is read", () =>
  withGroups(function*(moments, [, second]) {
    yield* moments.hold("a")
    second.during = Effect.sync(() => second.term++)
    expect(yield* moments.take("a", ["1", "2"])).toBe("group 2 has another leader")
    expect(moments.hand("a", "2")).toBeUndefined()
  }))

test.each([0, 1])(
  "the release fails, and lets requests go, if this server no longer leads a group (%i)",
  (n) =>
    withGroups(function*(moments, groups) {
      yield* moments.hold("a")
      yield* moments.take("a", ["1", "2"])
      groups[n]!.leads = false
      expect(yield* moments.release("a")).toBe(`doesn't lead group ${n + 1}`)
      expect(yield* heldMs(moments)).toBe(0)
    })
)

test("the release fails if requests were let go while it checked the leaders", () =>
  withGroups(function*(moments, [first]) {
    yield* moments.hold("a")
    yield* moments.take("a", ["1"])
    first.during = Effect.sleep(2_001)
    expect(yield* moments.release("a")).toBe(late)
  }))
