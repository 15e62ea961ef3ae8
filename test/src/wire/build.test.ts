import { cpSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { execFileSync } from "../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

const buildWith = (source: string): string => {
  const root = temporaryDirectory()
  cpSync(new URL("../../../src/wire/build.ts", import.meta.url), join(root, "src/wire/build.ts"))
  writeFileSync(join(root, "package.json"), `{ "type": "module" }`)
  writeFileSync(join(root, "src/rule.ts"), source)
  return String(execFileSync(process.execPath, ["-p", `require("./src/wire/build.ts").build`], { cwd: root }))
}

test("the build id depends on the sources, and not on their directory", () => {
  const build = buildWith("1")
  expect(buildWith("1")).toBe(build)
  expect(buildWith("2")).not.toBe(build)
})
