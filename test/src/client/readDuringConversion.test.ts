// Goal: a cross-shard read survives a conversion that leaves the outcome of its locks unknown. Method: scripted shards,
// which are converted at the third request of the lock protocol: the commit, after two locks.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { notDone } from "../../../src/client/Gateway.ts"
import { isConverted } from "../../../src/client/Servers.ts"
import { transactions } from "../../../src/client/Transactions.ts"

const unknown = (reason) => ({ _tag: "OutcomeUnknown", message: `outcome unknown: ${reason}`, reason })

test("a read gets its values if the shards are converted while it commits its locks", async () => {
  const at = 3
  let requests = 0
  const { read } = Effect.runSync(transactions({
    execute: () => Effect.suspend(() => ++requests < at ? Effect.succeed(true) : Effect.fail(unknown(isConverted))),
    read: (keys) => Effect.sync(() => [requests < at ? null : "1", ...keys.map((key) => key.toUpperCase())]),
    shardOf: (key) => key === "a" ? 1 : 2,
    leaderOf: () => expect.unreachable("versions confirm the second attempt"),
    repliedAt: () => Infinity,
    sessionTimeoutMs: 1000,
    notDone: (_, reason) => notDone(reason),
    unknown: (_, reason) => unknown(reason)
  }))
  expect(await Effect.runPromise(read(["a", "b"], Infinity))).toEqual(["A", "B"])
  expect(requests).toBeGreaterThanOrEqual(at)
})
