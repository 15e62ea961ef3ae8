// Goal: a leader that works through long commands gets no copies of them. Method: virtual time.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { expect, test } from "vitest"
import { leaders } from "../../../src/client/Leader.ts"
import { patiently, Servers } from "../../../src/client/Servers.ts"
import type { Answer } from "../../../src/client/Servers.ts"

test("a long command waits for those ahead of it before it is sent again", async () => {
  let sent = 0
  const answer: Answer = { type: "replied", reply: { status: "OK", session: 1, seq: 1, response: null } }
  const servers = Servers.of({
    ids: ["s1"],
    ask: (_, __, patience) => patiently(Effect.as(Effect.sleep(200 * ++sent), answer), patience)
  })
  const operation = { op: "put", key: "k", value: "v".repeat(500_000) } as const
  await Effect.gen(function*() {
    const ask = (yield* leaders)("s1").ask(() => ({ type: "command", session: 1, seq: 1, first: 1, operation }), 10_000)
    const all = yield* Effect.forkChild(Effect.replicateEffect(ask, 20, { concurrency: "unbounded" }))
    yield* TestClock.adjust(20_000)
    yield* Fiber.join(all)
  }).pipe(Effect.provideService(Servers, servers), Effect.provide(TestClock.layer()), Effect.runPromise)
  expect(sent).toBe(20)
})
