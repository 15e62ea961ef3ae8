// Goal: an idle key of the online checker keeps no buffers alive that other keys have filled.
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { expect, test } from "vitest"
import { OnlineChecker, sequential } from "../../../../../entries/linearizability.ts"
import { long } from "../../../../support/long.ts"

setFlagsFromString("--expose-gc")
const collect = runInNewContext("gc")

const liveBufferBytes = () => {
  // The second collection waits until the first has freed its buffers.
  collect()
  collect()
  return process.memoryUsage().arrayBuffers
}

test("idle keys beside a busy one hold fewer bytes in buffers than the checker counts", long, () => {
  const checker = new OnlineChecker(sequential(0, { put: (_, value) => [value, null] }), { timeoutMs: Infinity })
  const before = liveBufferBytes()
  for (let i = 0; i < 20_000; i++) {
    const key = i % 1000 < 8 ? `idle ${Math.floor(i / 1000)}` : "busy"
    checker.complete(checker.invoke({ client: 0, op: "put", key, value: i }, 2 * i), 2 * i + 1, null)
  }
  expect(liveBufferBytes() - before).toBeLessThan(checker.bytes)
  expect(checker.result().verdict).toBe("ok")
})
