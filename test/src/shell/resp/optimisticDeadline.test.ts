// Goal: the reads and the write of an optimistic command share one deadline. Method: a gateway that advances a fake clock.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { OptimisticCommands } from "../../../../src/shell/resp/OptimisticCommands.ts"
import { integer } from "../../../../src/wire/Resp.ts"

test("a slow read of a constant leaves the later steps only the rest of the time", () => {
  let now = 0
  const ends = []
  const taking = (ms, timeoutMs, result) =>
    Effect.sync(() => {
      ends.push(now + timeoutMs)
      now += ms
      return result
    })
  const gateway = {
    read: (keys, timeoutMs) => taking(400, timeoutMs, keys.map(() => null)),
    execute: (_, timeoutMs) => taking(100, timeoutMs, true)
  }
  const run = (view) => {
    view.set("k", `${view.constant("epoch")} ${view.get("k")}`)
    return integer(1)
  }
  const commands = new OptimisticCommands({ gateway, now: () => now, commandTimeout: 1500 })
  expect(Effect.runSync(commands.take({ run, keys: [], weight: 0 }))).toEqual(integer(1))
  expect(ends).toEqual([1500, 1500, 1500])
})
