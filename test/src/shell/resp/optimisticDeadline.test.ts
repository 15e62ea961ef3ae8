// Goal: the wait, the reads and the write of an optimistic command share one deadline. Method: gateways on a fake clock.
import * as Effect from "effect/Effect"
import { setImmediate } from "node:timers/promises"
import { expect, onTestFinished, test, vi } from "vitest"
import { OptimisticCommands } from "../../../../src/shell/resp/OptimisticCommands.ts"
import { integer } from "../../../../src/wire/Resp.ts"

test("a slow read leaves the later steps only the rest of the time", () => {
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
    view.set("k", view.get("k") ?? "v")
    return integer(1)
  }
  const commands = new OptimisticCommands({ gateway, now: () => now, commandTimeout: 1500 })
  expect(Effect.runSync(commands.take({ run, keys: [], weight: 0 }))).toEqual(integer(1))
  expect(ends).toEqual([1500, 1500])
})

/** Fibers start in the next turn of the event loop, so each step of the clock waits for that turn. */
const pass = async (ms) => {
  for (let passed = 0; passed < ms; passed += 100) {
    await setImmediate()
    await vi.advanceTimersByTimeAsync(100)
  }
}

/** Each write takes 1,000 ms. `take` writes a name to the keys, and `replies` has the time and the kind of its reply. */
const slowWrites = () => {
  vi.useFakeTimers({ now: 0, toFake: ["setTimeout", "clearTimeout", "Date"] })
  onTestFinished(() => void vi.useRealTimers())
  const written = []
  const replies = {}
  const gateway = {
    read: (keys) => Effect.succeed(keys.map(() => null)),
    execute: (operation) => {
      written.push(JSON.stringify(operation).match(/job \w+/)[0])
      return Effect.as(Effect.sleep(1000), true)
    }
  }
  const commands = new OptimisticCommands({ gateway, now: () => Date.now(), commandTimeout: 1500 })
  const take = (name, keys, timeoutMs) => {
    const run = (view) => {
      for (const key of keys) view.set(key, `job ${name}`)
      return integer(1)
    }
    Effect.runFork(Effect.match(commands.take({ run, keys, weight: 0 }, timeoutMs), {
      onSuccess: () => replies[name] = [Date.now(), "done"],
      onFailure: ({ _tag }) => replies[name] = [Date.now(), _tag]
    }))
  }
  return { replies, take, written }
}

test("a command with little time left is refused at its deadline, and delays or fails no other", async () => {
  const { replies, take, written } = slowWrites()
  take("first", ["a"])
  take("late", ["a", "b"], 400)
  take("behindA", ["a"])
  take("behindB", ["b"])
  await pass(3000)
  expect(replies).toEqual({
    first: [1000, "done"],
    late: [400, "Unavailable"],
    behindA: [2000, "done"],
    behindB: [1400, "done"]
  })
  expect(written).toEqual(["job first", "job behindB", "job behindA"])
})

test("a command whose write has begun by its deadline gets the result of that write", async () => {
  const { replies, take } = slowWrites()
  take("first", ["a"])
  take("late", ["a"], 1200)
  await pass(3000)
  expect(replies).toEqual({ first: [1000, "done"], late: [2000, "done"] })
})
