import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { findProgram } from "../../check/tools/support/findProgram.ts"

test.skipIf(findProgram(["actionlint"]) === undefined)("the GitHub workflows are valid (needs actionlint)", () => {
  const options = { cwd: join(import.meta.dirname, "../.."), encoding: "utf8", timeout: 60_000 } as const
  const { status, stdout } = spawnSync(
    "actionlint",
    [".github/workflows/ci.yml", ".github/workflows/pages.yml"],
    options
  )
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" })
})
