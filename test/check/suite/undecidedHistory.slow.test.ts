// Goal: a general search that runs out of memory is neither a pass nor a violation.
// Method: this seed gives a history with ten concurrent appends, and each of their orders gives another string.
import { expect, test } from "vitest"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { main } from "../../support/Program.ts"

test("check is undecided, and prints the history", () => {
  const { status, stdout } = spawnSync(process.execPath, [main(), "check", "histories", "--seed", "20270105"], {
    encoding: "utf8"
  })
  expect(stdout).toMatch(/UNDECIDED histories: .*kv, breadth: unknown \(memory\)/)
  expect(stdout).toContain("append")
  expect(status).toBe(3)
})
