// Goal: a group's log entries and snapshots are decoded to what was encoded. Method: random requests with arbitrary
// strings; random groups.
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import * as Table from "../../../src/kv/Table.ts"
import { decodeRequest, encodeRequest, fromPieces, pieceIn, pieceText, piecesOf } from "../../../src/shards/Encoding.ts"
import type { Kept, StampedRequest } from "../../../src/shards/Encoding.ts"
import { InitShard } from "../../../src/shards/Group.ts"
import type { Content, Piece } from "../../../src/shards/Group.ts"
import type { GroupRequest } from "../../../src/shards/Machine.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { log, stamped, stateAfter } from "../kv/arbitraries.ts"

const number = fc.integer({ min: 1, max: 2 ** 40 })
const config = fc.record({
  num: number,
  groups: fc.array(number, { maxLength: 4 }),
  holder: fc.array(fc.option(number), { minLength: 1, maxLength: 10 })
})
const content: fc.Arbitrary<Content> = fc.record({
  opened: fc.nat(),
  kv: fc.oneof(log, fc.array(stamped, { maxLength: 12 })).map((all) => stateAfter(all))
})
const piece: fc.Arbitrary<Piece> = fc.record({
  shard: number,
  num: number,
  copy: number,
  offset: fc.nat(),
  done: fc.boolean(),
  // What was there before may be gone.
  change: fc.tuple(content, content).map(([before, after]) => partsOf(before, after, Infinity).next().value!.change)
})
const request: fc.Arbitrary<StampedRequest> = fc.record({
  time: fc.nat(),
  request: fc.oneof(
    fc.record({ type: fc.constant("serve" as const), shard: number, request: stamped.map((one) => one.request) }),
    fc.record({ type: fc.constant("reconfigure" as const), config }),
    fc.record({ type: fc.constant("install" as const), piece }),
    fc.record({ type: fc.constant("forget" as const), arrival: fc.record({ shard: number, num: number }) })
  ) as fc.Arbitrary<GroupRequest>
})

/** fast-check's records have no prototype. */
const plain = <A>(value: A): A => JSON.parse(JSON.stringify(value)) as A

describe("entries of a group's log", () => {
  it("are decoded to the request that was encoded", async () => {
    await fc.assert(fc.property(request, (entry) => {
      expect(plain(decodeRequest(encodeRequest(entry)))).toEqual(plain(entry))
    }))
  })

  it("keep the encoding that servers have stored", () => {
    const change = {
      opened: 1,
      time: 5,
      values: Table.tableOf<string, string | null>([["k", null], ["l", "x"]]),
      sessions: Table.empty
    }
    const stored: ReadonlyArray<readonly [GroupRequest, string]> = [
      [{ type: "serve", shard: 3, request: { type: "open", timeout: 9 } }, "3 7 open 9 "],
      [{ type: "reconfigure", config: { num: 2, groups: [1, 4], holder: [4, null, 1] } }, "config 7 2 2 1 4 3 4 0 1 "],
      [
        { type: "install", piece: { shard: 1, num: 2, copy: 3, offset: 4, done: true, change } },
        "piece 7 1 2 3 4 1 1 5 2 1:k null 1:l 1:x 0 "
      ],
      [{ type: "forget", arrival: { shard: 1, num: 2 } }, "arrived 7 1 2 "]
    ]
    for (const [asked, text] of stored) {
      expect(encodeRequest({ time: 7, request: asked })).toBe(text)
      expect(decodeRequest(text)).toEqual({ time: 7, request: asked })
    }
  })

  it("are not decoded as requests if they are malformed", () => {
    for (
      const value of [
        "",
        " ",
        "x",
        "3",
        "3 ",
        "3 7 open",
        "3 7 open 9 1 ",
        "x 7 open 9 ",
        "config 7 ",
        "config 7 2 1 1 1 1",
        "config 7 2 1 1 1 1 1 ",
        "piece 7 1 2 3 4 1 1 5 1 1:k true 0 ",
        "piece 7 1 2 3 4 1 1 5 1 1:k 1:x ",
        "arrived 7 1 ",
        "arrived 7 1 2 3 ",
        "gone 7 1 2 "
      ]
    ) expect(decodeRequest(value), value).toBeUndefined()
  })

  it("carry a migration chunk unchanged, and a malformed chunk is refused", async () => {
    await fc.assert(fc.property(piece, (one) => {
      expect(plain(pieceIn(pieceText(one)))).toEqual(plain(one))
    }))
    for (const text of ["", "1 2 3", "piece 7 1 2 3 4 1 1 5 0 0 ", "1 2 3 4 1 1 5 0 0 1 "])
      expect(pieceIn(text), text).toBeUndefined()
  })
})

it("a snapshot keeps a group's served, incoming and outgoing shards, and each shard's log time", async () => {
  const group: fc.Arbitrary<Kept> = fc.record({
    config,
    time: fc.nat(),
    ahead: fc.dictionary(fc.constantFrom("1", "2", "3"), fc.integer()).map((all) =>
      Table.tableOf(Object.entries(all).map(([s, by]) => [Number(s), by] as const))
    ),
    shards: fc.array(content, { maxLength: 3 }).map((all) => Table.tableOf(all.map((one, n) => [n + 1, one] as const))),
    arriving: fc.array(fc.record({ copy: number, pieces: number, content }), { maxLength: 2 })
      .map((all) => Table.tableOf(all.map((one, n) => [n + 4, one] as const))),
    leaving: fc.array(fc.record({ shard: number, num: number, dest: number, content }), { maxLength: 3 })
  })
  await fc.assert(fc.property(group, fc.integer({ min: 1, max: 60 }), (state, size) => {
    const pieces = [...piecesOf(state, size)]
    expect(plain(fromPieces(pieces))).toEqual(plain(state))
    expect(pieces.every((text) => text.length <= size + 1)).toBe(true)
  }))
  expect(
    fromPieces(
      piecesOf({
        config: { num: 0, groups: [], holder: [null] },
        time: 0,
        ahead: Table.empty,
        shards: Table.tableOf([[1, InitShard]]),
        arriving: Table.empty,
        leaving: []
      }, 9)
    )
  )
    .toMatchObject({ shards: { key: 1, value: InitShard } })
})
