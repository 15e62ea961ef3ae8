// Goal: the search of a directory checks a history that is saved as `.json`, and skips other JSON. Method: one such
// file beside a correct history.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { verifyFiles } from "../../../../../entries/linearizability.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const reading = (output, value = "a") => [
  { client: 1, op: "put", key: "x", value, call: 0, return: 1, output: null },
  { client: 2, op: "get", key: "x", value: null, call: 2, return: 3, output }
]
const lines = (values, indent = 0) => values.map((x) => `${JSON.stringify(x, null, indent)}\n`).join("")

const beside = (text) => {
  const directory = temporaryDirectory()
  writeFileSync(join(directory, "good.jsonl"), lines(reading("a")))
  writeFileSync(join(directory, "other.json"), text)
  return verifyFiles([directory], { timeoutMs: Infinity })
}

const reads = Array.from({ length: 20_000 }, (_, n) => ({ ...reading("z")[1], call: n + 2, return: n + 3 }))

test.for(Object.entries({
  "JSON lines": lines(reading("z")),
  "indented objects": lines(reading("z"), 2),
  "lines with a byte order mark and CRLF": `\uFEFF${lines(reading("z")).replaceAll("\n", "\r\n")}`,
  "lines with braces and quotes in a value": lines(reading("z", '}"{')),
  "a bundle whose first line is longer than a block": lines([{ id: "a", model: "kv", ops: reads }])
}))("a file of %s is checked", async ([, text]) => {
  expect(await beside(text)).toMatchObject({ verdict: "illegal", skipped: [] })
})

const report = { histories: [{ verdict: "illegal", core: reading("z") }] }

test.for(Object.entries({
  settings: '{"model":"kv","ops":["get","put"],"op":"put"}',
  "a log": lines([{ op: "put", ms: 3 }, { call: "get", ms: 1 }]),
  "captured output that is longer than a block": lines([{ exitCode: 0, stdout: lines(reads) }]),
  "a saved report": lines([report]),
  "an indented report": lines([report], 2),
  "a report with one operation": lines([{ blocked: reading("z")[1] }])
}))("a file of %s is skipped", async ([, text]) => {
  expect(await beside(text)).toMatchObject({ verdict: "ok", skipped: [expect.stringContaining("other.json")] })
})
