// Goal: JSON lines as Go, Python, Rust and Java write them get the right verdict, or a refusal that says how to write
// the line. Method: small files, through the command's own function.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { VerifyOptions } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { Picture } from "../../../../../check/tools/pages/Picture.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()
const file = join(directory, "history")

const raw = (text: string): string => `raw:${text}`
const textOf = (json: unknown): string => JSON.stringify(json).replaceAll(/"raw:([^"]*)"/g, "$1")
const lines = (operations: ReadonlyArray<object>): string => operations.map(textOf).join("\n")

const put = { client: 0, op: "put", key: "k", value: "a", call: 1, return: 2 }
const get = { client: 1, op: "get", key: "k", call: 3, return: 4, output: "a" }
const staleGet = { ...get, output: null }
const lock = (op: string, client: unknown, call: number): object => ({ client, op, call, return: call + 1 })

const verdictOn = (text: string, options: VerifyOptions = {}): Promise<string> => {
  writeFileSync(file, text)
  return verifyFiles([file], options).then(({ verdict }) => verdict, (error: Error) => error.message)
}

describe.each<[string, (operations: ReadonlyArray<object>) => string]>([
  ["lines", lines],
  ["an array", textOf],
  ["a bundle", (ops) => textOf({ id: "a", model: "kv", verdict: null, note: null, ops })]
])("in %s", (_, write) => {
  const found = (operations: ReadonlyArray<object>, options?: VerifyOptions): Promise<string> =>
    verdictOn(write(operations), options)

  test.each<object>([
    { key: 7 },
    { key: 1.5 },
    { key: raw("18446744073709551615") },
    { client: "worker-1" },
    { client: 140230145623744 },
    { client: raw("18446744073709551615") },
    { client: null, key: null, applied: null, stale: null, final: null, firstClient: null, note: null },
    { client: "b", firstClient: "a" },
    { note: { input: 1, process: 2 } },
    { note: { node: "n1", took: 0.25, call: raw("1800000000000000001") } }
  ])("%j is accepted", async (more) => {
    expect(await found([{ ...put, ...more }, { ...get, ...more }])).toBe("ok")
    expect(await found([{ ...put, ...more }, { ...staleGet, ...more }])).toBe("illegal")
  })

  test("large keys that differ by one are different keys", async () => {
    const [a, b] = [raw("18446744073709551615"), raw("18446744073709551614")]
    expect(await found([{ ...put, key: a }, { ...get, key: a }, { ...staleGet, key: b }])).toBe("ok")
  })

  test("--key selects a key that is a number", async () => {
    expect(await found([{ ...put, key: 7 }, { ...staleGet, key: 7 }], { key: "7" })).toBe("illegal")
  })

  test.each([["key", 7], ["client", 7], ["client", 2 ** 40]])("the %s %d in two forms is refused", async (field, n) => {
    for (const [a, b] of [[n, `${n}`], [`${n}`, n]]) {
      expect(await found([{ ...put, [field]: a }, { ...staleGet, [field]: b }]))
        .toContain(`the ${field} ${n} is written both as a number and as a string`)
    }
  })

  test.each<[object, RegExp]>([
    [{ error: "timeout" }, /unknown field "error".*"note".*"return":null/],
    [{ aplied: false }, /unknown field "aplied".*applied.*"note"/],
    [{ op: undefined, Op: "get" }, /unknown field "Op"; write "op".*json:"op"/],
    [{ first_client: 1 }, /write "firstClient"/],
    [{ op: "" }, /"op" is ""; write the operation's name/],
    [{ op: 0 }, /"op" is 0; write the operation's name/],
    [{ op: { Get: "k" } }, /write the operation's name/],
    [{ client: "" }, /"client" is ""; write a number or a name/],
    [{ key: ["users", 7] }, /write a string or a number/],
    [{ key: null }, /write it in every operation/],
    [{ client: undefined }, /omitempty/],
    [{ call: undefined }, /"call" is missing.*omitempty/],
    [{ call: 1800000000.25 }, /"call" is 1800000000.25; write an integer.*time\.monotonic_ns\(\)/],
    [{ call: "2027-01-09T17:00:00Z" }, /write an integer/],
    [{ call: { secs: 1, nanos: 2 } }, /write an integer/],
    [{ return: "0001-01-01T00:00:00Z" }, /write an integer.*null/],
    [{ return: 0 }, /before its call.*"return":null/],
    [{ return: -1 }, /before its call.*"return":null/],
    [{ return: raw("9223372036854775807") }, /"return":null/],
    [{ return: Number.MAX_VALUE }, /null/],
    [{ applied: 0 }, /write true, false or null/]
  ])("the refusal of %o says how to write the line", async (more, advice) => {
    expect(await found([put, { ...get, ...more }])).toMatch(advice)
  })
})

test.each(["NaN", "Infinity", "-Infinity"])("the refusal of Python's %s names it", async (word) => {
  expect(await verdictOn(lines([put, { ...get, return: raw(word) }]))).toContain(`not JSON: ${word} is no JSON number`)
})

test("a history in which every operation has Go's zero value of applied is undecided, with a remedy", async () => {
  expect(await verdictOn(lines([put, staleGet].map((x) => ({ ...x, applied: false }))))).toBe("unknown")
  expect((await verifyFiles([file])).histories[0]!.notes).toContainEqual(expect.stringContaining("write null"))
})

test("no name is taken for a client with a number", async () => {
  for (const other of [0, 1, -1, -(2 ** 31), 2 ** 31 - 1, "b"]) {
    const held = [lock("acquire", "a", 0), lock("release", other, 2)]
    expect(await verdictOn(lines(held), { model: "lock" })).toBe("illegal")
  }
  expect(await verdictOn(lines([lock("acquire", "a", 0), lock("release", "a", 2)]), { model: "lock" })).toBe("ok")
})

describe("reports", () => {
  const report = (operations: ReadonlyArray<object>, ...flags: ReadonlyArray<string>): string => {
    const input = lines(operations)
    const { stderr, stdout } = spawnSync("bin/lockstep", ["verify", "-", ...flags], { input, encoding: "utf8" })
    return stdout + stderr
  }
  const note = { node: "</script>\u001b[2J\n", id: 7 }
  const noted = [
    { ...put, client: "ann", key: "other", note: "elsewhere" },
    { ...put, client: "ann" },
    { ...staleGet, client: "bob", note }
  ]

  test("the terminal and the page show names and notes", () => {
    const page = join(directory, "page.html")
    const text = report(noted, "--key", "k", "--html", page)
    expect(text).toContain(`by client bob @ 3..4, line 3\n      note: ${JSON.stringify(note)}\n`)
    expect(text).not.toContain("elsewhere")
    const data = /id="data"[^>]*>([^<]*)</.exec(readFileSync(page, "utf8"))![1]!
    const picture = JSON.parse(gunzipSync(Buffer.from(data, "base64")).toString()) as Picture
    expect(picture.operations.clients.map((client) => picture.clientNames![client])).toEqual(["ann", "bob"])
    expect(picture.operations.notes).toEqual({ 1: JSON.stringify(note) })
  })

  test("--json has names and notes", () => {
    const { operations } = JSON.parse(report(noted, "--json")).histories[0].bad[0].explanation
    expect(operations).toMatchObject({ 1: { client: "ann" }, 2: { client: "bob", note } })
    expect(operations[1]).not.toHaveProperty("note")
  })

  const own = [{ ...put, client: "ann" }, { ...staleGet, client: "ann" }]
  test.each<[string, ReadonlyArray<object>]>([
    ["--consistency sequential", own],
    ["--level strong-session-serializable", own],
    ["--stale-bound 1", [{ ...own[0], stale: true }]],
    ["--model lock", [lock("acquire", "ann", 0), lock("acquire", "bob", 2)]]
  ])("a report with %s names the client", (flags, operations) => {
    const text = report(operations, ...flags.split(" "))
    expect(text).toMatch(/(?:client|process) ann/)
    expect(text).not.toMatch(/\d{10}/)
  })
})

test("a capitalised operation of a built-in model gets its remedy", async () => {
  expect(await verdictOn(lines([{ ...put, op: "PUT" }]))).toContain("write built-in operations in lower case")
})
