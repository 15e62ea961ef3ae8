// Goal: a subscription watches every key that can match it, and few others. Method: examples, and random patterns.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { shardOfBytes } from "../../../../src/shards/shardOf.ts"
import { isNotified, keyevent, keyspace, messagesOf, rangesOf } from "../../../../src/shell/resp/Channels.ts"

test.each(
  [
    ["channel", `${keyspace}a*`, "a*", 1],
    ["channel", `${keyevent}set`, "", 4],
    ["pattern", `${keyspace}a\\*b?c`, "a*b", 4],
    ["pattern", `${keyspace}{a}/*`, "{a}/", 1],
    ["pattern", `${keyspace}{a*}`, "{a", 4],
    ["pattern", "__keyspace*:a*", "", 4]
  ] as const
)("the %s %s watches the prefix '%s' in %d of 4 shards", (kind, name, prefix, shards) => {
  expect(rangesOf({ kind, name }, { shards: 4, hashTags: true }).map((range) => range.prefix))
    .toEqual(Array(shards).fill(prefix))
})

test("braces select no shard in a cluster without hash tags", () => {
  expect(rangesOf({ kind: "pattern", name: `${keyspace}{a}/*` }, { shards: 4 })).toHaveLength(4)
})

test("a key that is longer than the longest prefix is watched in its own shard", () => {
  const key = `${"k".repeat(1024)}a`
  expect(rangesOf({ kind: "channel", name: keyspace + key }, { shards: 1000 }))
    .toEqual([{ prefix: key.slice(0, -1), shard: shardOfBytes(key, 1000) }])
})

test("a key with a message is in exactly one range of an accepted subscription", async () => {
  const text = (...units: ReadonlyArray<string>) => fc.string({ unit: fc.constantFrom(...units), maxLength: 4 })
  const name = fc.tuple(
    fc.constantFrom(keyspace, keyspace, keyevent, "__key?????@[0-9]__:", "\\__keyspace@0__:", ""),
    text("a", "{a}", "{", "}", "*", "*", "?", "\\", "[a]", "set")
  ).map((parts) => parts.join(""))
  const subscription = fc.record({ kind: fc.constantFrom("channel", "pattern", "pattern"), name })
  let matched = 0
  await fc.assert(
    fc.property(subscription, text("a", "{a}", "{", "}", "*", "\\"), fc.boolean(), (one, key, hashTags) => {
      if ([...messagesOf([key, "1"], new Set([one]))].length === 0) return
      matched++
      const covering = rangesOf(one, { shards: 5, hashTags })
        .filter(({ prefix, shard }) => key.startsWith(prefix) && shard === shardOfBytes(key, 5, hashTags))
      expect([isNotified(one), covering.length]).toEqual([true, 1])
    }),
    { numRuns: 3000, seed: 1 }
  )
  expect(matched).toBeGreaterThan(100)
})
