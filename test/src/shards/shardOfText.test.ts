// Goal: a client, which has a key as a string, computes the same shard as a server, which has its bytes. Method: the
// characters at which UTF-8 changes its length, which random strings rarely contain.
import { expect, test } from "vitest"
import { shardOf, shardOfBytes } from "../../../src/shards/shardOf.ts"

test.each([0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff])(
  "a key with the code point %i has the same shard as a string and as bytes",
  (code) => {
    const key = `a${String.fromCodePoint(code)}b`
    expect(shardOf(key, 1_000_003)).toBe(shardOfBytes(Buffer.from(key).toString("latin1"), 1_000_003))
  }
)
