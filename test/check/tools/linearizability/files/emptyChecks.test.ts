// Goal: `verify` drops no reply, rounds no number, and passes no history that shows nothing. Method: small logs and
// EDN files of each model.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import type { VerifyOptions } from "../../../../../check/tools/linearizability/files/verify.ts"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import { NO_UPDATE } from "../../../../../check/tools/linearizability/history/outcomes.ts"
import { transactionsAt } from "../../../../../check/tools/transactions/verify.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()

const verifyText = async (text: string, options: VerifyOptions = {}) => {
  const file = join(directory, "history")
  writeFileSync(file, text)
  return (await verifyFiles([file], { transactions: transactionsAt("serializable"), ...options })).histories[0]!
}

/** Operations in turn, each by a new process: `f; argument; outcome; reply`. The reply defaults to the argument. */
const edn = (operations: string): string =>
  operations.split(" | ").map((operation, process) => {
    const [f, value, type, reply = value] = operation.split("; ")
    return `{:process ${process}, :type :invoke, :f :${f}, :value ${value}}\n`
      + `{:process ${process}, :type :${type}, :f :${f}, :value ${reply}}\n`
  }).join("")

const verify = (operations: string, options?: VerifyOptions) => verifyText(edn(operations), options)

describe("a collection that is read as nil is empty", () => {
  test.each([["set", "add"], ["g-set", "add"], ["broadcast", "broadcast"]])("%s", async (model, add) => {
    const [update, full, nil] = [`${add}; 4; ok`, "read; nil; ok; [4]", "read; nil; ok"]
    expect(await verify(`${nil} | ${update} | ${full}`, { model })).toMatchObject({
      verdict: "ok",
      notes: expect.arrayContaining(["a read of nil is taken for the empty collection"])
    })
    expect((await verify(`${update} | ${full} | ${nil}`, { model })).verdict).toBe("illegal")
    expect((await verify(`${update} | ${full} | ${nil}`, { model, nil: "anything" })).verdict).toBe("ok")
  })

  test("nil is empty under a key and in JSON lines too", async () => {
    expect((await verify("add; [7 4]; ok | read; [7 nil]; ok")).verdict).toBe("illegal")
    const lines = [{ op: "add", value: 4, call: 0, return: 1 }, { op: "read", value: null, call: 2, return: 3 }]
      .map((x) => JSON.stringify({ client: 0, key: "k", output: null, ...x }))
    expect((await verifyText(lines.join("\n"))).verdict).toBe("illegal")
  })

  test("a drain that returns nil has found the queue empty", async () => {
    expect(await verify("enqueue; 4; ok | drain; nil; ok")).toMatchObject({
      verdict: "illegal",
      outcomes: { succeeded: 2, failed: 0, unknown: 0 }
    })
  })

  test("a read of nil violates a bank's total", async () => {
    const empty = "transfer; {}; ok | read; nil; ok | read; nil; ok"
    expect((await verify(`${empty} | read; nil; ok; [3 4]`)).bad[0]!.reason).toContain(
      "0 in the read of line 3 and 1 more, 7 in"
    )
    expect(await verify(empty)).toMatchObject({ verdict: "unknown", nothing: "no read returned an account" })
  })
})

describe("a history is undecided until an update succeeds or is seen", () => {
  test.each([
    ["register", "write; 1", "read; nil", "nil", "1"],
    ["kv", 'put; "a"', "get; nil", "nil", '"a"'],
    ["versioned", "write; [nil 1]", "read; nil", "[0 nil]", "[1 1]"],
    ["set", "add; 1", "read; nil", "[]", "[1]"],
    ["counter", "add; 1", "read; nil", "0", "1"],
    ["queue", "enqueue; 1", "dequeue; nil", "nil", "1"],
    ["g-set", "add; 1", "read; nil", "[]", "[1]"],
    ["pn-counter", "add; -1", "read; nil", "0", "-1"],
    ["bank", "transfer; {}", "read; nil", "[2 0]", "[1 1]"]
  ])("%s", async (model, update, read, before, after) => {
    const run = (outcome: string, last: string) =>
      verify(`${read}; ok; ${before} | ${update}; ${outcome} | ${read}; ok; ${last}`, { model, nil: "absent" })
    expect(await run("info", before)).toMatchObject({ verdict: "unknown", nothing: NO_UPDATE })
    expect(await run("fail", before)).toMatchObject({ verdict: "unknown", nothing: NO_UPDATE })
    expect((await run("info", after)).verdict).toBe("ok")
    expect((await run("ok", after)).verdict).toBe("ok")
  })

  test.each([["w", "nil", "1"], ["append", "[]", "[1]"]])("transactions with %s", async (write, before, after) => {
    const run = (read: string) => verify(`txn; [[:${write} 0 1]]; info | txn; [[:r 0 nil]]; ok; [[:r 0 ${read}]]`)
    expect(await run(before)).toMatchObject({ verdict: "unknown", nothing: NO_UPDATE, strongest: undefined })
    expect((await run(after)).verdict).toBe("ok")
  })

  test("with a custom model too, unless the model has no updates", async () => {
    const model = join(directory, "model.mjs")
    const step = '(n, x) => x.op === "bump" ? n + 1 : x.return === null || x.output === n ? n : undefined'
    writeFileSync(model, `export default { name: "bumps", init: 0, step: ${step} }`)
    expect((await verify("bump; nil; info | peek; nil; ok; 0", { model })).nothing).toBe(NO_UPDATE)
    expect((await verify("bump; nil; info | peek; nil; ok; 1", { model })).verdict).toBe("ok")
    expect((await verify("peek; nil; ok; 0", { model })).verdict).toBe("ok")
  })
})

test("reads of nil and failed operations are not called unanswered", async () => {
  for (const operations of ["read; nil; ok", "write; 3; ok | read; nil; ok"]) {
    expect((await verify(operations, { nil: "anything" })).nothing).toMatch(/^every answered read returned nil/)
  }
  expect((await verify("write; 3; fail")).nothing).toMatch(/^no operation succeeded/)
})

describe("integers beyond 2^53", () => {
  const most = Number.MAX_SAFE_INTEGER

  test("a bank's total is exact", async () => {
    const reads = (last: number) =>
      `read; nil; ok; [${most} ${most} 6] | transfer; {}; ok | read; nil; ok; [${most} ${last} ${most}]`
    expect((await verify(reads(6))).verdict).toBe("ok")
    expect((await verify(reads(5))).bad[0]!.reason).toContain(
      "18014398509481987 in the read of line 5, 18014398509481988"
    )
    expect((await verify(reads(6), { init: "18014398509481988" })).verdict).toBe("ok")
    expect((await verify(reads(6), { init: "18014398509481989" })).verdict).toBe("illegal")
  })

  test("a counter's sum is exact", async () => {
    const adds = `add; ${most}; ok | add; 2; ok | add; ${-most}; ok`
    expect((await verify(`${adds} | read; nil; ok; 2`)).verdict).toBe("ok")
    expect((await verify(`${adds} | read; nil; ok; 1`)).verdict).toBe("illegal")
  })

  test.each([
    "add; 1; ok | read; nil; ok; 9007199254740995",
    "add; 1; ok; 9007199254740995 | read; nil; ok; 1",
    "transfer; {}; ok | read; nil; ok; [9007199254740995]",
    "acquire; nil; ok; 9007199254740995"
  ])("a value that a model computes with is refused: %s", async (operations) => {
    await expect(verify(operations)).rejects.toThrow("9007199254740995 is beyond the limit of 2^53")
  })
})

test("a note counts the final reads without a value, marked or not", async () => {
  const text = edn("broadcast; 1; ok | read; nil; ok; [1] | read; nil; info | read; nil; fail")
  for (const events of [text, text.replaceAll(":f :read", ":final? true, :f :read")]) {
    expect((await verifyText(events)).notes).toContainEqual(expect.stringMatching(/^2 final reads returned no value/))
  }
})

test("a report counts the outcomes as the file has them", async () => {
  const plain = "write; [0 1]; ok | read; [0 nil]; ok | read; [1 nil]; ok | write; [0 2]; fail | write; [1 3]; info"
  expect((await verify(plain, { nil: "anything" })).outcomes).toEqual({ succeeded: 3, failed: 1, unknown: 1 })
  expect((await verify(plain, { key: "1", nil: "anything" })).outcomes).toEqual({ succeeded: 1, failed: 0, unknown: 1 })
  const transactions = "txn; [[:w 0 1]]; ok | txn; [[:w 0 2]]; fail | txn; [[:w 0 3]]; fail | txn; [[:w 0 4]]; info"
  expect((await verify(transactions)).outcomes).toEqual({ succeeded: 1, failed: 2, unknown: 1 })
})
