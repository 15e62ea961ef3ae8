// Goal: a client, which has a key as text, sends it to the shard in which servers, which have its bytes, keep it.
// Method: the characters at which UTF-8 changes its length, which random texts rarely contain.
import { expect, test } from "vitest"
import { shardOf, shardOfBytes } from "../../../src/shards/shardOf.ts"

test.each([0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff])("a key with the code point %i", (code) => {
  const key = `a${String.fromCodePoint(code)}b`
  expect(shardOf(key, 1_000_003)).toBe(shardOfBytes(Buffer.from(key).toString("latin1"), 1_000_003))
})
