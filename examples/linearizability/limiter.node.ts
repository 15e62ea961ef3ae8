import assert from "node:assert"
import { test } from "node:test"
import { setImmediate } from "node:timers/promises"
import { assertLinearizable, NotLinearizable, Recorder, sequential } from "lockstep/linearizability"

const limiter = sequential(10, {
  take: (left, tokens: number = 1) => left >= tokens ? [left - tokens, true] : [left, false]
})

const testLimiter = async (hasRace: boolean): Promise<void> => {
  let left = 10
  const recorder = new Recorder()
  const client = recorder.client(limiter, {
    take: async (tokens = 1) => {
      if (left < tokens) return false
      if (hasRace) await setImmediate()
      left -= tokens
      return true
    }
  })
  await Promise.all([client.take(3), ...Array.from({ length: 30 }, () => client.take())])
  assertLinearizable(recorder.history(), limiter)
}

test("a rate limiter hands out 10 tokens", () => testLimiter(false))
test("a race hands out too many", () => assert.rejects(testLimiter(true), NotLinearizable))
