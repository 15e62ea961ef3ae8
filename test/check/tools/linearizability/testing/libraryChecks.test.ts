// Goal: the library's checks are undecided if a verdict comes from the recording, and decide short generated programs.
import { describe, expect, test } from "vitest"
import {
  checkBoundedStaleness,
  checkLinearizable,
  checkSequential,
  kv,
  lock,
  queue,
  Recorder
} from "../../../../../entries/linearizability.ts"

const inTurn = (calls) =>
  calls.map((x, n) => ({ client: 1, key: "k", value: null, output: null, call: 2 * n, return: 2 * n + 1, ...x }))
const [put, get] = [{ op: "put", value: "a" }, { op: "get" }]
const threw = (x) => ({ ...x, return: null })
const repeated = (count, ...calls) => inTurn(Array.from({ length: count }, () => calls).flat())

describe.for(Object.entries({
  checkLinearizable: (history) => checkLinearizable(history, kv),
  checkSequential: (history) => checkSequential(history, kv),
  checkBoundedStaleness: (history) => checkBoundedStaleness(history, kv, 5)
}))("%s", ([, check]) => {
  test.for(Object.entries({ call: repeated(5, threw(put), threw(get)), read: repeated(10, put, threw(get)) }))(
    "is undecided if every %s threw",
    ([, history]) => {
      expect(check(history)).toMatchObject({ verdict: "unknown", reason: expect.stringContaining("get was answered") })
    }
  )

  test.for(Object.entries({
    "is empty": [],
    "only writes": inTurn([put]),
    "only reads": inTurn([get]),
    "loses its two replies": inTurn([threw(put), threw(get)]),
    "reads a write that timed out": inTurn([threw(put), { ...get, output: "a" }])
  }))("passes a program that %s", ([, history]) => {
    expect(check(history).verdict).toBe("ok")
  })
})

test("a queue is undecided if a failed dequeue may hide a loss", () => {
  const failed = { op: "deq", return: null, applied: false }
  const history = inTurn([{ op: "enq", value: 1 }, { op: "enq", value: 2 }, { op: "deq", output: 1 }, failed])
  expect(checkLinearizable(history, queue)).toMatchObject({
    verdict: "unknown",
    reason: expect.stringContaining("lost")
  })
})

test.for([[undefined, "unknown"], [true, "ok"], [false, "illegal"]])(
  "a release after a timeout, with keepsNumber %s, is %s",
  async ([keepsNumber, verdict]) => {
    const recorder = new Recorder()
    const service = { tryacquire: () => Promise.reject(new Error("timeout")), release: async () => true }
    const calls = { tryacquire: () => ({ op: "tryacquire", key: "k" }), release: () => ({ op: "release", key: "k" }) }
    const client = recorder.wrap(service, calls, { keepsNumber })
    await expect(client.tryacquire()).rejects.toThrow("timeout")
    await client.release()
    expect(checkLinearizable(recorder.history(), lock).verdict).toBe(verdict)
  }
)
