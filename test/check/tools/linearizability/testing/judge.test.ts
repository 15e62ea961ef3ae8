// Goal: a test of one's own service gets the verdict of `lockstep verify`, and no verdict that the recorder or the model
// has caused.
import * as fc from "fast-check"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import {
  checkLinearizable,
  Recorder,
  register,
  sequential,
  verifyFiles
} from "../../../../../entries/linearizability.ts"
import { linearizable } from "../../../../../check/tools/linearizability/testing/concurrently.ts"
import "../../../../../check/tools/linearizability/testing/vitest.ts"
import { runDetailsOf } from "../../../../../check/tools/support/fastCheck.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const calls = { put: (value) => ({ op: "write", key: "k", value }), get: () => ({ op: "read", key: "k" }) }
const counter = sequential(0, { incr: (n) => [n + 1, n + 1] })

/** Five increments, one after the other. `reply` turns the counter's value into the service's reply. */
const increments = async (reply) => {
  let n = 0
  const recorder = new Recorder()
  const client = recorder.client(counter, { incr: async () => reply(++n) })
  for (let k = 0; k < 5; k++) await client.incr().catch(() => {})
  return recorder.history()
}

const loseThird = (n) => {
  if (n === 3) throw new Error("connection reset")
  return n
}

const failureOf = (history, model, options) => {
  try {
    expect(history).toBeLinearizable(model, options)
    return "passed"
  } catch (error) {
    return error.message
  }
}

describe("The recorder", () => {
  test("keeps a document as it was read, although the client then edits it", async () => {
    let stored = "null"
    const recorder = new Recorder()
    const client = recorder.wrap(
      { put: async (doc) => void (stored = JSON.stringify(doc)), get: async () => JSON.parse(stored) },
      calls
    )
    await client.put({ n: 0 })
    const doc = await client.get()
    doc.n++
    await client.put(doc)
    expect(failureOf(recorder.history(), register)).toBe("passed")
  })

  test("keeps a document as it was written, although the store then corrupts it", async () => {
    let stored
    const recorder = new Recorder()
    const client = recorder.wrap(
      { put: async (doc) => void (stored = Object.assign(doc, { n: 9 })), get: async () => stored },
      calls
    )
    await client.put({ n: 0 })
    await client.get()
    expect(failureOf(recorder.history(), register)).toContain("is not linearizable")
  })

  test("still refuses a value that JSON would lose", async () => {
    const recorder = new Recorder()
    await recorder.wrap({ put: async () => {}, get: async () => null }, calls).put(new Map([[1, 2]]))
    expect(() => recorder.history()).toThrow("value must be JSON")
  })
})

describe("The matcher and the command", () => {
  const withoutReads = async () => {
    const recorder = new Recorder()
    const client = recorder.wrap({ put: async () => {}, get: () => Promise.reject(new Error("404")) }, calls)
    for (let n = 1; n < 4; n++) await Promise.allSettled([client.put(n), client.get()])
    return recorder.history()
  }
  const counterText = (op) => `(n, x) => x.op !== "${op}" ? n : x.output === n + 1 ? n + 1 : undefined`
  const registerText = `(s, x) => x.op === "write" ? x.value : x.return === null || x.output === s ? s : undefined`

  test.each([
    ["every read has thrown", withoutReads, registerText, "no read was answered"],
    ["the model misspells the operation", () => increments(() => 7), counterText("inc"), "allows whatever is answered"],
    ["the model forgets unknown outcomes", () => increments(loseThird), counterText("incr"), "refuses incr of unknown"]
  ])("are undecided for the same reason if %s", async (_, record, step, reason) => {
    const [history, folder] = [await record(), temporaryDirectory()]
    const [file, model] = [join(folder, "history.jsonl"), join(folder, "model.mjs")]
    writeFileSync(file, history.operations().map((x) => JSON.stringify(x)).join("\n"))
    writeFileSync(model, `export default { name: "mine", init: 0, step: ${step} }`)
    const { exitCode, histories: [{ nothing }] } = await verifyFiles([file], { model })
    expect({ exitCode, nothing }).toEqual({ exitCode: 3, nothing: expect.stringContaining(reason) })
    const { default: mine } = await import(model)
    expect(failureOf(history, mine).split("\n\nThe last error")[0]).toBe(nothing)
    expect(() => expect(history).not.toBeLinearizable(mine)).toThrow(nothing)
  })

  test("are undecided if every read of a built-in model has thrown", async () => {
    expect(failureOf(await withoutReads(), register)).toBe(
      "no read was answered, so there is nothing to check\n\nThe last error of read: Error: 404"
    )
  })

  test("still trust a model that forgets unknown outcomes, on a history without one", async () => {
    const forgetful = { name: "mine", init: 0, step: (n, x) => x.output === n + 1 ? n + 1 : undefined }
    expect(failureOf(await increments((n) => n), forgetful)).toBe("passed")
    expect(failureOf(await increments((n) => n + (n >> 2)), forgetful)).toContain("is not linearizable")
  })
})

describe("A sequential model", () => {
  test("allows a lost reply, and refuses a wrong one", async () => {
    expect(failureOf(await increments(loseThird), counter)).toBe("passed")
    expect(failureOf(await increments((n) => Math.min(n, 4)), counter)).toContain(
      "incr() returned 4, but the model returns 5"
    )
  })

  test("has one object for each key", async () => {
    const recorder = new Recorder()
    for (const key of ["a", "b"]) await recorder.client(counter, { incr: async () => 1 }, key).incr()
    expect(checkLinearizable(recorder.history(), counter)).toMatchObject({
      verdict: "ok",
      keys: [{ key: "a" }, { key: "b" }]
    })
  })

  test("refuses each mistake that could cause a wrong verdict", async () => {
    const history = await increments((n) => n)
    const check = (init, program) => () => checkLinearizable(history, sequential(init, program))
    expect(check(0, { inc: (n) => [n + 1, n + 1] })).toThrow('operation "incr" is unknown')
    expect(check(0, { incr: (n) => n + 1 })).toThrow("must return [state, output]")
    expect(check({ seen: new Set() }, {})).toThrow("is not JSON")
    expect(() => new Recorder().client(counter, {})).toThrow('the client has no method "incr"')
  })
})

describe("The option html", () => {
  test("writes a page only if the test fails, and prints its path", async () => {
    const html = join(temporaryDirectory(), "pages", "failure.html")
    expect(failureOf(await increments((n) => n), counter, { html })).toBe("passed")
    expect(await increments(() => 1)).not.toBeLinearizable(counter, { html })
    expect(existsSync(html)).toBe(false)
    expect(failureOf(await increments(() => 1), counter, { html })).toContain(`The history as a page: ${html}`)
    expect(readFileSync(html, "utf8")).toMatch(/^<!doctype html>/i)
  })

  test("keeps the explanation if the page cannot be written", async () => {
    const failure = failureOf(await increments(() => 1), counter, { html: temporaryDirectory() })
    expect(failure).toMatch(/is not linearizable[^]*The page cannot be written: EISDIR/)
  })

  test("works in a property too", async () => {
    const html = join(temporaryDirectory(), "failure.html")
    const commands = fc.constant({ op: "incr", key: "k", run: async () => 1 })
    const { errorInstance } = await runDetailsOf(linearizable(counter, { system: () => ({}), commands, html }), {
      seed: 1
    })
    expect(errorInstance.message).toContain(html)
    expect(existsSync(html)).toBe(true)
  })
})
