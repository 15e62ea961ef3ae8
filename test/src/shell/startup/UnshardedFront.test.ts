// Goal: without shards too, no read shows a key that is due to expire, and the fast path sees what the slow one sees.
// Method: a replica that is one state and a clock.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { expect, test } from "vitest"
import { Front, readAnswer } from "../../../../src/client/Frontend.ts"
import { afterEntry } from "../../../../src/client/ReadMode.ts"
import type { InternalReadMode, ReadMode } from "../../../../src/client/ReadMode.ts"
import { overdue } from "../../../../src/client/Servers.ts"
import { lastingFrom } from "../../../../src/kv/expiringKeys.ts"
import type { Swap } from "../../../../src/kv/Map.ts"
import { apply, InitKV } from "../../../../src/kv/Sessions.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import { layerFront } from "../../../../src/shell/startup/UnshardedFront.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"

/** At log time 1,000, `k` and `lasting` are written. */
const stateWith = (more: Partial<Swap>): KV => {
  const { kv } = apply(InitKV, 1, { time: 1_000, request: { type: "open", timeout: 1_000 } })
  const operation: Swap = { op: "swap", from: [], to: [["k", "v"], ["lasting", "w"]], ...more }
  return apply(kv, 2, { time: 1_000, request: { type: "command", session: 1, seq: 1, first: 1, operation } }).kv
}
const expiring = stateWith({ lives: [["k", 100]] })

const frontOf = (replica: object) => {
  const layer = Layer.provide(layerFront, Layer.succeed(Replica, replica as Replica["Service"]))
  const front = Effect.runSync(Effect.provide(Front.useSync((one) => one), layer))
  return {
    map: () => Effect.runSync(front.map!),
    read: (keys: ReadonlyArray<string>, mode: InternalReadMode = "linearizable") => {
      const answer = Effect.runSync(readAnswer(front.read!, keys, mode, undefined))
      return answer.type === "replied" ? answer.reply : answer
    }
  }
}

type See = (kv: KV, index: number, elapsedMs: number) => unknown

const at = (elapsedMs: number, kv: KV = expiring, modes: Array<ReadMode> = []) =>
  frontOf({
    read: (
      mode: ReadMode,
      see: See
    ) => (modes.push(mode), Effect.succeed({ type: "replied", reply: see(kv, 2, elapsedMs) })),
    readThen: (mode: ReadMode, see: See, callback: (answer: unknown) => void) => {
      modes.push(mode)
      callback({ type: "replied", reply: see(kv, 2, elapsedMs) })
    }
  })

test("a key is read until it is due to expire, and then only by a stale read", () => {
  expect(at(99).read(["k", "lasting", "absent"])).toEqual(["v", "w", null])
  expect(lastingFrom((at(40).read(["k"], "ends") as [string])[0])).toMatchObject({ value: "v", end: 1_100 })
  for (const mode of ["linearizable", "follower", "lease", "ends"] as const) {
    expect(at(101).read(["lasting", "k"], mode), mode).toEqual(overdue)
  }
  expect([at(101).read(["lasting"]), at(101).read(["k"], "stale")]).toEqual([["w"], ["v"]])
})

test("a read that has put an entry into the log judges expiry by log time", () => {
  expect(at(101).read(["k", "lasting"], afterEntry("linearizable"))).toEqual(["v", "w"])
  expect(at(101).read(["k"], afterEntry("ends"))).toEqual(["1000 1100 v"])
})

test("the whole store is read with its expiries and the present time", () => {
  expect(at(100).map()).toEqual({ type: "replied", reply: { data: expiring.data, ends: expiring.ends, time: 1_100 } })
  expect(at(101).map()).toMatchObject({ reply: { data: expiring.data, time: 1_101 } })
  expect(at(500, stateWith({})).map()).toEqual({ type: "replied", reply: { data: expiring.data, time: 1_500 } })
})

test("each read is confirmed as its mode demands", () => {
  const modes: Array<ReadMode> = []
  const front = at(0, expiring, modes)
  for (const mode of ["linearizable", "lease", "stale"] as const) front.read(["k"], mode)
  front.map()
  expect(modes).toEqual(["follower", "lease", "stale", "follower"])
})

test("a replica that does not lead, or has not started, redirects the client", () => {
  const redirect = { type: "notLeader", leader: "s2" }
  const follower = frontOf({
    read: () => Effect.succeed(redirect),
    readThen: (_mode: ReadMode, _see: See, callback: (answer: unknown) => void) => callback(redirect)
  })
  expect([follower.read(["k"]), follower.map()]).toEqual([redirect, redirect])
  expect([frontOf({}).read(["k"]), frontOf({}).map()]).toEqual(Array(2).fill({ type: "notLeader", leader: null }))
})
