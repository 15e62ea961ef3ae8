// Goal: the chunks of a shard that changes during its migration add up to the frozen shard, and few remain to be sent
// after the freeze. Method: random requests between the chunks; a large shard with few changes.
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { apply } from "../../../src/kv/Sessions.ts"
import type { Stamped } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { InitConfig, Join } from "../../../src/shards/Configs.ts"
import { departuresOf, InitGroup, InitShard, joined } from "../../../src/shards/Group.ts"
import type { Content, Departure, Piece } from "../../../src/shards/Group.ts"
import { Copy } from "../../../src/shards/MigrationChunks.ts"
import { log, stamped } from "../kv/arbitraries.ts"

const after = (content: Content, entry: Stamped): Content => ({
  opened: content.opened + (entry.request.type === "open" ? 1 : 0),
  kv: apply(content.kv, content.opened + 1, entry).kv
})

const departure = (content: Content, frozen: boolean): Departure => ({ shard: 1, num: 2, dest: 2, content, frozen })

/** Every piece up to the last. */
const rest = (copy: Copy, content: Content): ReadonlyArray<Piece> => {
  const pieces: Array<Piece> = []
  for (let piece; (piece = copy.next(departure(content, true))) !== undefined;) pieces.push(piece)
  return pieces
}

const withKeys = (content: Content, keys: number, value: string): Content => {
  let { data } = content.kv
  for (let n = 0; n < keys; n++) data = Table.set(data, `key ${n}`, value)
  return { ...content, kv: { ...content.kv, data } }
}

describe("the copy of a migrating shard", () => {
  it("SKV.CopyAhead: adds up to the frozen shard, whatever was written during the copy", async () => {
    const turns = fc.array(
      fc.record({ entries: fc.oneof(log, fc.array(stamped, { maxLength: 5 })), pieces: fc.nat({ max: 4 }) }),
      { maxLength: 8 }
    )
    await fc.assert(fc.property(turns, fc.integer({ min: 1, max: 100 }), (all, size) => {
      const copy = new Copy(7, size)
      let content = InitShard
      const pieces: Array<Piece> = []
      for (const turn of all) {
        content = turn.entries.reduce(after, content)
        for (let n = 0; n < turn.pieces; n++)
          pieces.push(...[copy.next(departure(content, false))].filter((piece) => piece !== undefined))
      }
      pieces.push(...rest(copy, content))
      expect(pieces.map(({ copy: of, offset }) => [of, offset])).toEqual(pieces.map((_, n) => [7, n]))
      expect(pieces.findIndex(({ done }) => done)).toBe(pieces.length - 1)
      expect(pieces.reduce((sum, { change }) => joined(sum, change), InitShard)).toStrictEqual(content)
    }))
  })

  it("reports that it is nearly complete when at most two chunks remain for the freeze", () => {
    const copy = new Copy(1, 1000)
    let content = withKeys(InitShard, 1000, "some value")
    let taken = 0
    for (; !copy.isNear(taken); taken++) {
      // One request for each ten pieces.
      if (taken % 10 === 0) content = withKeys(content, taken / 10 % 5, `value ${taken}`)
      expect(copy.next(departure(content, false))).toMatchObject({ offset: taken, done: false })
    }
    expect(taken).toBeGreaterThan(10)
    expect(taken).toBeLessThan(30)
    expect(rest(copy, withKeys(content, 5, "last")).length).toBeLessThanOrEqual(2)
  })

  it("sends nothing while the shard is unchanged, and is nearly complete once the target has every chunk", () => {
    const copy = new Copy(1, 1000)
    const content = withKeys(InitShard, 100, "some value")
    let taken = 0
    while (copy.next(departure(content, false)) !== undefined) taken++
    expect([copy.isNear(taken - 1), copy.isNear(taken)]).toEqual([false, true])
    expect(rest(copy, content)).toMatchObject([{ offset: taken, done: true }])
  })

  it("stops waiting to converge if the whole shard keeps changing", () => {
    const copy = new Copy(1, 1000)
    let content = InitShard
    let taken = 0
    for (; !copy.isNear(taken); taken++) copy.next(departure(content = withKeys(content, 500, `value ${taken}`), false))
    expect(taken).toBeLessThan(50)
  })
})

it("the outgoing shards are the frozen ones and those that the next configuration reassigns", () => {
  const [one, two] = [Join(InitConfig(2), [1])!, Join(Join(InitConfig(2), [1])!, [2])!]
  const group = { ...InitGroup(2), config: one, shards: Table.tableOf([[1, InitShard], [2, InitShard]]) }
  expect(departuresOf(group, 1, group.config)).toEqual([])
  expect(departuresOf(group, 1, two)).toEqual([{ shard: 2, num: 2, dest: 2, content: InitShard, frozen: false }])
  const leaving = [{ shard: 2, num: 2, dest: 2, content: InitShard }]
  expect(departuresOf({ ...group, leaving }, 1, group.config)).toEqual([{ ...leaving[0], frozen: true }])
})
