// Goal: a report on a queue or a lock names the cause, and a correct run gets no such note. Method: small files in the
// styles of Jepsen's tests.
import { mkdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../entries/linearizability.ts"
import { runLine } from "../../../../../cli/common/storeText.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const file = join(temporaryDirectory(), "run", "history.edn")
mkdirSync(dirname(file))

const event = (process, type, f, value) => `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`
const call = (process, f, value, type, result) => event(process, "invoke", f, value) + event(process, type, f, result)
const enq = (value) => call(0, "enqueue", value, "ok", value)
const deq = (value) => call(1, "dequeue", "nil", "ok", value)
const failed = call(1, "dequeue", "nil", "fail", "nil")
const timedOut = (process) => call(process, "dequeue", "nil", "info", "nil")
const acquire = (process, token = "nil") => call(process, "acquire", "nil", "ok", token)
const release = (process) => call(process, "release", "nil", "ok", "nil")
const enqueues = (count) => Array.from({ length: count }, (_, n) => enq(n + 1))

const verify = async (calls, options = {}) => {
  writeFileSync(file, calls.join(""))
  return (await verifyFiles([file], options)).histories[0]
}

describe("an empty dequeue that is logged as a failure", () => {
  const losesMiddle = [...enqueues(3), deq(1), deq(3), failed]
  const NOTE = "1 acknowledged element was never returned. A later dequeue failed, and failures are not checked: if it "
    + "found the queue empty, at least 1 element was lost. "
    + "Record an empty dequeue as a success that returns nil (null in JSON)"

  test("makes the verdict unknown, with a reason that the summary of runs repeats", async () => {
    const report = await verify([...enqueues(2), deq(1), failed])
    expect(report).toMatchObject({ verdict: "unknown", nothing: NOTE })
    expect(runLine(report)).toContain(NOTE)
    expect((await verify(losesMiddle, { model: "unordered-queue" })).nothing).toBe(NOTE)
  })

  test("is part of the hint to use unordered-queue", async () => {
    expect((await verify(losesMiddle)).hints)
      .toEqual([`with --model unordered-queue (elements may leave in any order), the verdict is unknown: ${NOTE}`])
  })

  test("is undecided if the timeouts are too few to explain the loss", async () => {
    expect((await verify([...enqueues(4), deq(1), timedOut(2), failed])).nothing)
      .toMatch(
        new RegExp(
          "^3 acknowledged elements were never returned, and only 1 dequeue had no reply\\."
            + ".* at least 2 elements were lost"
        )
      )
  })

  test.for(Object.entries({
    "the queue ends empty": [failed, enq(1), deq(1), failed],
    "a timed-out dequeue may have taken the last element": [...enqueues(2), deq(1), timedOut(2), failed],
    "an enqueue timed out": [enq(1), call(2, "enqueue", 2, "info", 2), deq(1), failed],
    "a backlog arose after the last failure": [enq(1), deq(1), failed, enq(2), enq(3)],
    "a backlog is served after the last failure": [...enqueues(4), deq(1), failed, deq(2)],
    "the client logs empty dequeues as successes": [deq("nil"), ...enqueues(3), deq(1), failed],
    "values repeat": [enq(1), enq(1), deq(1), deq(1), failed, enq(1)],
    "a drain follows": [...enqueues(2), failed, call(1, "drain", "nil", "ok", "[1 2]")]
  }))("passes without a note if %s", async ([, calls]) => {
    const { notes = [], verdict } = await verify(calls)
    expect([verdict, notes.filter((note) => note.includes("lost"))]).toEqual(["ok", []])
  })
})

test.for(["queue", "unordered-queue"])("%s counts lost elements and dequeues without a reply", async (model) => {
  expect((await verify([...enqueues(13), ...[2, 3, 4, 5].map(timedOut), deq(13), deq("nil")], { model })).notes)
    .toContain(
      "12 acknowledged elements were never returned, and only 4 dequeues had no reply. "
        + "A later dequeue found the queue empty, "
        + "so at least 8 elements were lost"
    )
})

test("elements are not called lost if the queue returns one of them later", async () => {
  const report = await verify([...enqueues(5), timedOut(2), deq("nil"), deq(2)], { model: "unordered-queue" })
  expect(report.verdict).toBe("illegal")
  expect(JSON.stringify([report.bad, report.notes])).not.toContain("lost")
})

describe("a drain that logs its own dequeues", () => {
  const drain = (calls, end = event(1, "ok", "drain", ":exhausted")) =>
    verify([...enqueues(2), event(1, "invoke", "drain", "nil"), ...calls, end])

  test("shows a loss", async () => {
    expect((await drain([deq(1), deq(2), failed])).verdict).toBe("ok")
    expect((await drain([deq(1), failed])).verdict).toBe("illegal")
  })

  test.for([event(1, "info", "drain", ":timeout"), event(1, "fail", "drain", "nil"), ""])(
    "adds nothing if it ends in %j",
    async (end) => {
      const { notes, verdict } = await drain([deq(1)], end)
      expect([verdict, notes]).toEqual(["ok", undefined])
      expect((await drain([deq(2), deq("nil")], end)).verdict).toBe("illegal")
    }
  )

  test("is refused if it also returns elements", async () => {
    await expect(drain([deq(1), deq(2)], event(1, "ok", "drain", "[1 2]"))).rejects.toThrow("would count twice")
  })
})

describe("an acquire that returns a number", () => {
  test("gets the hint of a mutex, unless two clients hold the lock at once", async () => {
    expect((await verify([acquire(0, 1), release(0), acquire(1, 1), release(1)])).hints[0]).toContain("--model mutex")
    const twice = await verify([acquire(0, 1), acquire(1, 2)])
    expect([twice.verdict, twice.hints]).toEqual(["illegal", undefined])
  })

  test("is compared with the earlier token, also in the summary of runs", async () => {
    const report = await verify([acquire(0, 5), release(0), acquire(1, 3), release(1)])
    expect(report.bad[0].reason).toBe("client 1's acquire() returned 3, but the state was free after token 5")
    expect(runLine(report)).toContain(report.bad[0].reason)
  })
})

test("a release by a new process gets a note only after a timeout", async () => {
  const notesOn = async (calls) => (await verify(calls, { model: "lock" })).notes
  expect(await notesOn([call(0, "acquire", "nil", "info", "nil"), release(5), acquire(1)]))
    .toEqual([expect.stringMatching(/^client 5 released a lock that it had not acquired\. .*keepsNumber/)])
  expect(await notesOn([acquire(0), release(1)])).toBeUndefined()
})
