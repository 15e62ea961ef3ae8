// Goal: every client and server maps a key to the same shard. Method: published FNV-1a test vectors, and Node's UTF-8
// encoding.
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { shardOf, shardOfBytes, tagOf } from "../../../src/shards/shardOf.ts"
import { lockOf, recordOf } from "../../../src/shards/LegacyLocks.ts"
import { text } from "../kv/arbitraries.ts"

/** One more than the hash. */
const whole = (key: string): number => shardOf(key, 2 ** 32) - 1

it("a key's hash is 32-bit FNV-1a", () => {
  expect([whole(""), whole("a"), whole("foobar")]).toEqual([0x811c9dc5, 0xe40c292c, 0xbf9cf968])
})

it("the hash is computed from the key's UTF-8 bytes", async () => {
  await fc.assert(fc.property(text, (key) => {
    const hash = [...Buffer.from(key, "utf8")].reduce((h, byte) => Math.imul(h ^ byte, 0x01000193), 0x811c9dc5) >>> 0
    expect(whole(key)).toBe(hash)
  }))
})

it("a key has the same shard as a string and as bytes", async () => {
  for (const key of ["", "k", "é", "€", "\0\x7f\x80ÿ", "👩‍🚀", "ключ"]) {
    expect(shardOfBytes(Buffer.from(key).toString("latin1"), 1000)).toBe(shardOf(key, 1000))
  }
  await fc.assert(fc.property(text, (key) => {
    expect(shardOfBytes(Buffer.from(key).toString("latin1"), 2 ** 32)).toBe(shardOf(key, 2 ** 32))
  }))
})

it("each of ten shards gets more than 50 of a thousand keys", () => {
  const counts = Map.groupBy(Array.from({ length: 1000 }, (_, n) => shardOf(`key ${n}`, 10)), (s) => s)
  expect([...counts.keys()].sort((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])
  for (const keys of counts.values()) expect(keys.length).toBeGreaterThan(50)
})

it("with hash tags, a key has the shard of its tag, as in Redis Cluster", () => {
  const tags = {
    "{user1}.name": "user1",
    "cart.{user1}": "user1",
    "{a}{b}": "a",
    "x{{a}}y": "{a",
    "{}{a}": "{}{a}",
    "a}b{c": "a}b{c",
    "}{a}": "a",
    "é{ключ}": "ключ",
    k: "k"
  }
  for (const [key, tag] of Object.entries(tags)) {
    expect([key, tagOf(key)]).toEqual([key, tag])
    expect(shardOf(key, 1000, true)).toBe(shardOf(tag, 1000))
    expect(shardOfBytes(Buffer.from(key).toString("latin1"), 1000, true)).toBe(shardOf(tag, 1000))
    expect(shardOf(lockOf(key), 1000, true)).toBe(shardOf(tag, 1000))
  }
  expect(shardOf(recordOf("7.0.x{a}"), 1000, true)).toBe(7)
  expect(shardOf("{user1}.name", 1000)).not.toBe(shardOf("user1", 1000))
})
