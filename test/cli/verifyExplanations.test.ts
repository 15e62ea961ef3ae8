// Goal: an explanation of plain operations names processes as the file does, and shows the part of a long value that
// matters. Method: files with a long read that has one wrong element in its middle.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { defaults, verifyHistories } from "../../cli/common/verifying.ts"
import type { VerifyFlags } from "../../cli/common/verifying.ts"
import { historyPicture } from "../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { temporaryDirectory } from "../support/temporary.ts"

type Call = readonly [process: string | number, f: string, value: unknown, output?: unknown]

const verify = (calls: ReadonlyArray<Call>, flags: Partial<VerifyFlags> = {}) => {
  const directory = temporaryDirectory()
  const file = join(directory, "history.jsonl")
  const events = calls.flatMap(
    (
      [process, f, value, output = value]
    ) => [{ process, type: "invoke", f, value }, { process, type: "ok", f, value: output }]
  )
  writeFileSync(file, events.map((event) => JSON.stringify(event)).join("\n"))
  const all = { ...defaults, threads: 1, paths: [file], json: false, verdictOnly: false, ...flags } as VerifyFlags
  return verifyHistories(all, new AbortController().signal)
}

const sentences = async (calls: ReadonlyArray<Call>, flags?: Partial<VerifyFlags>) =>
  (await verify(calls, flags)).text!.replaceAll("\n", " ")

const numbers = Array.from({ length: 80 }, (_, n) => 100 + n)
const adds = numbers.map((n): Call => [0, "add", n])
const appends = numbers.map((n): Call => [0, "append", `<${n}>`])
const joined = (some: ReadonlyArray<number>) => some.map((n) => `<${n}>`).join("")

test.each<readonly [string, ReadonlyArray<Call>, Call]>([
  ["which lacks 140", adds, [1, "read", null, numbers.toSpliced(40, 1)]],
  ["nobody wrote its part 7", adds, [1, "read", null, numbers.toSpliced(40, 0, 7)]],
  ['which lacks "<140>"', appends, [1, "get", null, joined(numbers.toSpliced(40, 1))]],
  ['nobody wrote its part #70 "<7><140>', appends, [1, "get", null, joined(numbers.toSpliced(40, 0, 7))]]
])("a long result is shown at its wrong element: %s", async (expected, writes, read) => {
  expect(await sentences([...writes, read])).toContain(expected)
})

const stale: ReadonlyArray<Call> = [["loader", "write", 1], ["loader", "write", 2], [0, "read", null, 1]]

test("text, JSON and picture name processes as the file does", async () => {
  const { checked, text } = await verify(stale)
  expect(text).toContain("write(2) by client loader")
  expect(new Set(text!.match(/(?<=client )\w+/g))).toEqual(new Set(["loader", "0"]))
  expect((await verify(stale, { json: true })).text).toContain('"process": "loader"')
  const { clientNames, operations } = historyPicture(checked!.history, checked!.model, checked!.result!, { title: "" })
  expect(operations.clients.map((client) => clientNames![client] ?? client)).toEqual(["loader", "loader", 0])
})

test("the holder of a lock has the name that the file gives it", async () => {
  const text = await sentences([["first", "acquire", null], [0, "release", null]], { model: "lock" })
  expect(text).toContain("held by client first")
})
