// Goal: an admin request gives a balanced configuration with the fewest moves, and the result is deterministic. Method:
// all assignments of a few shards; properties of random changes for more.
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { change, holderOf, InitConfig, Join, Leave, Move, Rebalance, shardsOf } from "../../../src/shards/Configs.ts"
import type { Config, GroupId } from "../../../src/shards/Configs.ts"
import { assignments, IsEven, Moves } from "../../../check/models/shards/ShardController.ts"
import { long } from "../../support/long.ts"

type Holder = Config["holder"]

const subsets = <A>(values: ReadonlyArray<A>): ReadonlyArray<ReadonlyArray<A>> =>
  values.reduce<ReadonlyArray<ReadonlyArray<A>>>(
    (found, value) => [...found, ...found.map((each) => [...each, value])],
    [[]]
  )

/** Spread evenly over these groups, and no others. */
const isSpread = (holder: Holder, groups: ReadonlyArray<GroupId>): boolean =>
  IsEven(holder, groups) && holder.every((g) => g !== null && groups.includes(g))

/** The fewest moves to any even assignment: so many of a group's shards can't stay, whichever groups get one more. */
const fewestMoves = (holder: Holder, groups: ReadonlyArray<GroupId>): number => {
  const share = Math.floor(holder.length / groups.length)
  const sizes = groups.map((g) => shardsOf(holder, g).length)
  const larger = Math.min(holder.length % groups.length, sizes.filter((size) => size > share).length)
  return holder.length - sizes.reduce((sum, size) => sum + Math.min(size, share), 0) - larger
}

describe("Rebalance", () => {
  it("SC.Minimal: no balanced assignment needs fewer moves, from any assignment of 5 shards to 3 groups", long, () => {
    let cases = 0
    for (const groups of subsets([1, 2, 3]).filter(({ length }) => length > 0)) {
      const even = assignments(5, groups).filter((holder) => IsEven(holder, groups))
      for (const holder of assignments<GroupId | null>(5, [null, 1, 2, 3])) {
        const next = Rebalance(holder, groups)
        expect(isSpread(next, groups)).toBe(true)
        const fewest = Math.min(...even.map((other) => Moves(holder, other)))
        expect(Moves(holder, next)).toBe(fewest)
        expect(fewestMoves(holder, groups)).toBe(fewest)
        cases++
      }
    }
    expect(cases).toBe(7 * 4 ** 5)
  })

  it("SC.LastHolder: no shard moves when the last groups leave, and the next group to join gets them all", () => {
    const two = Join(InitConfig(3), [1, 2])!
    const none = Leave(two, [1, 2])!
    expect(none).toEqual({ num: 2, groups: [], holder: two.holder })
    expect(Join(none, [3])).toEqual({ num: 3, groups: [3], holder: [3, 3, 3] })
  })

  it("is balanced, with the fewest moves, for 100 shards and 20 groups that join and leave", async () => {
    const group = fc.integer({ min: 1, max: 20 })
    const wish = fc.oneof(
      {
        weight: 3,
        arbitrary: fc.record({
          type: fc.constant("join" as const),
          groups: fc.uniqueArray(group, { minLength: 1, maxLength: 5 })
        })
      },
      {
        weight: 2,
        arbitrary: fc.record({
          type: fc.constant("leave" as const),
          groups: fc.uniqueArray(group, { minLength: 1, maxLength: 3 })
        })
      },
      {
        weight: 2,
        arbitrary: fc.record({ type: fc.constant("move" as const), shard: fc.integer({ min: 1, max: 100 }), group })
      }
    )
    let changes = 0
    await fc.assert(fc.property(fc.array(wish, { minLength: 10, maxLength: 30 }), (wishes) => {
      let config = InitConfig(100)
      for (const each of wishes) {
        const next = change(config, each)
        if (next === undefined) continue
        expect(next.num).toBe(config.num + 1)
        if (each.type === "move") expect(Moves(config.holder, next.holder)).toBe(1)
        else if (next.groups.length > 0) {
          expect(isSpread(next.holder, next.groups)).toBe(true)
          expect(Moves(config.holder, next.holder)).toBe(fewestMoves(config.holder, next.groups))
        }
        config = next
        changes++
      }
    }))
    expect(changes).toBeGreaterThan(300)
  })
})

describe("an admin request", () => {
  const config = Join(InitConfig(4), [2, 1])!

  it("makes the next configuration, whatever the order of the groups", () => {
    expect(config).toEqual({ num: 1, groups: [1, 2], holder: [1, 1, 2, 2] })
    expect(Join(InitConfig(4), [1, 2, 1])).toEqual(config)
    expect(Leave(config, [1])).toEqual({ num: 2, groups: [2], holder: [2, 2, 2, 2] })
    expect(Move(config, 1, 2)).toEqual({ num: 2, groups: [1, 2], holder: [2, 1, 2, 2] })
    expect(holderOf(config, 4)).toBe(2)
  })

  it("makes no configuration if it is invalid or changes nothing", () => {
    for (const groups of [[], [2], [3, 2]]) expect(Join(config, groups)).toBeUndefined()
    for (const groups of [[], [3], [1, 3]]) expect(Leave(config, groups)).toBeUndefined()
    for (const [s, g] of [[1, 1], [1, 3], [0, 2], [5, 2]] as const) expect(Move(config, s, g)).toBeUndefined()
  })
})

describe("holderOf", () => {
  it("is null for a shard that was never assigned", () => {
    expect([holderOf(InitConfig(2), 1), holderOf(Join(InitConfig(2), [7])!, 1)]).toEqual([null, 7])
  })
})
