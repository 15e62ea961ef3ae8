// Goal: the digests of the store and of a shard group depend on the log alone, and keep their values within a format.
import { expect, test } from "vitest"
import { restoredEntry } from "../../../../src/kv/Epochs.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import { completed } from "../../../../src/raft/Machine.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupCommand } from "../../../../src/shards/Machine.ts"
import { hashOf, withSnapshotDigest } from "../../../../src/shell/digests/hash.ts"
import { Sweeper } from "../../../../src/shell/replica/ExpirySweeper.ts"

const expiring = (key: string, ttl: number): Operation => ({
  op: "swap",
  from: [],
  to: [[key, "1"]],
  lives: [[key, ttl]]
})

/** The first two keys expire while the log is applied. */
const operations: ReadonlyArray<Operation> = [
  expiring("z", 15),
  expiring("y", 5),
  expiring("x", 1000),
  { op: "put", key: "b", value: "é" },
  { op: "append", key: "a", value: "2" },
  { op: "get", key: "b" }
]

const requestsIn = (session: number): ReadonlyArray<Request> => [
  { type: "open", timeout: 1000 },
  ...operations.map((operation, n): Request => ({ type: "command", session, seq: n + 1, first: 1, operation }))
]

/** The format and digest after the requests and a restore: without a detour, through snapshots, and through sweeps. */
const digestsAfter = <State, R, Reply>(plain: Machine<State, R, Reply>, requests: ReadonlyArray<R>) => {
  const { apply, digest, encode, fromPieces, init, piecesOf } = withSnapshotDigest(plain)
  const values = [...requests.map((request, n) => encode(request, 10 * n, init)), restoredEntry(1000)]
  return ["none", "snapshot", "sweep"].map((detour) => {
    const last = values.reduce((before, value, n) => {
      const entry = { term: 1, type: "command", value } as const
      const swept = detour === "sweep" ? new Sweeper(plain).before(before, n + 1, entry)! : before
      const { state } = apply(swept, n + 1, entry)
      return detour === "snapshot" ? fromPieces([...piecesOf(state, 7)]) : state
    }, init)
    return `${digest!.format}: ${completed(digest!.of(last))}`
  })
}

// If the snapshot's text has changed, give `withSnapshotDigest` a new format. If an entry has another effect than before,
// a new format does not help: after a rolling upgrade the servers would differ, and stop.
test("the digest of the store has its pinned value", () =>
  expect(new Set(digestsAfter(mapMachine, requestsIn(1)))).toEqual(
    new Set(["snapshot 1: e19b5d7c3564b8419123b80827fba373"])
  ))

test("the digest of a group with an intent and an outgoing shard has its pinned value", () => {
  const swap = { op: "swap", from: [], to: [["held", "1"]] } as const
  const requests: ReadonlyArray<GroupCommand> = [
    { type: "reconfigure", config: { num: 1, groups: [1], holder: [1, 1] }, converted: true },
    ...[1, 2].flatMap((shard) => requestsIn(1).map((request): GroupCommand => ({ type: "serve", shard, request }))),
    {
      type: "transact",
      shard: 1,
      request: { type: "prepare", id: "t", slot: { session: 1, seq: 9 }, timeoutMs: 500, swap }
    },
    { type: "reconfigure", config: { num: 2, groups: [1, 2], holder: [1, 2] } }
  ]
  expect(new Set(digestsAfter(groupMachine(1, 2), requests))).toEqual(
    new Set(["snapshot 1: 539fe75503c4fccd0e4fa074658aec38"])
  )
})

test("a hash takes a slice for each 64 KiB, and does not depend on where the texts end", () => {
  const texts = Array.from({ length: 256 }, (_, n) => `${n % 10}`.repeat(1024))
  expect([...hashOf(texts)]).toHaveLength(4)
  expect(completed(hashOf(texts))).toBe(completed(hashOf([texts.join("")])))
  expect(completed(hashOf(texts))).not.toBe(completed(hashOf(texts.toReversed())))
})
