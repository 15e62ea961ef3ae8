import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { findProgram } from "../../../../check/tools/support/findProgram.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

test("on Windows, `java` is found as java.exe, and not as a script that only a shell can start", () => {
  const [scripts, programs] = [temporaryDirectory(), temporaryDirectory()]
  writeFileSync(join(scripts, "java"), "", { mode: 0o755 })
  writeFileSync(join(programs, "java.exe"), "", { mode: 0o755 })
  const path = `${scripts};"${programs}"`
  expect(findProgram(["java"], path, "win32")).toBe(join(programs, "java.exe"))
  expect(findProgram(["java.exe"], path, "win32")).toBe(join(programs, "java.exe"))
  expect(findProgram([join(programs, "java")], "", "win32")).toBe(join(programs, "java.exe"))
  expect(findProgram(["java"], `${programs}:${scripts}`, "linux")).toBe(join(scripts, "java"))
  expect(findProgram(["java"], programs, "linux")).toBeUndefined()
})
