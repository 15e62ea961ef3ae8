// Goal: the report on a history without keys prints no empty key. Method: one stale read.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { verifyHistories } from "../../cli/common/verifying.ts"
import { flagsOf } from "../../cli/quickly.ts"
import { temporaryDirectory } from "../support/temporary.ts"

test("a report names the object of operations that omit their key", async () => {
  const directory = temporaryDirectory()
  const file = join(directory, "history.jsonl")
  const operations = [{ op: "add", value: 4, call: 0, return: 1 }, { op: "read", call: 2, return: 3, output: 0 }]
  writeFileSync(file, operations.map((x) => JSON.stringify(x)).join("\n"))
  const textWith = async (...flags: ReadonlyArray<string>): Promise<string> =>
    (await verifyHistories(flagsOf([file, ...flags])!, new AbortController().signal)).text!.replaceAll(/\s+/g, " ")
  expect(await textWith("--verdict-only")).toContain("the object without a key is not linearizable")
  const explained = await textWith()
  expect(explained).toContain("The object without a key is not linearizable: a stale read")
  expect(explained).not.toContain("1 operations")
})
