// Goal: the linter looks at every file but the older ones in .oxlintignore, and what it finds is told. Method: mistakes planted
// in files of their own.
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"

const root = fileURLToPath(new URL("../../", import.meta.url))
const configuration = join(root, ".oxlintrc.json")

/** What the linter finds: `file:line:column: what is wrong [Error/rule]`. */
const findings = (...args: ReadonlyArray<string>) => {
  const linter = join(root, "node_modules/oxlint/bin/oxlint")
  const { status, stdout } = spawnSync(process.execPath, [linter, "-c", configuration, "-f", "unix", ...args], {
    cwd: root,
    encoding: "utf8"
  })
  return { status, found: stdout.split("\n").filter((line) => line.endsWith("]")) }
}

it("an unused import and a circle of imports in new files are found", () => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-linter-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(
    join(folder, "a.ts"),
    'import * as fs from "node:fs"\nimport { b } from "./b.ts"\nexport const a = () => b\n'
  )
  writeFileSync(join(folder, "b.ts"), 'import { a } from "./a.ts"\nexport const b = () => a\n')
  const { found, status } = findings(folder)
  expect(status).toBe(1)
  expect(found.map((line) => /(.\.ts:\d+).*\/(.*)\]$/.exec(line)!.slice(1).join(" ")).sort()).toEqual([
    "a.ts:1 eslint(no-unused-vars)",
    "a.ts:2 import(no-cycle)",
    "b.ts:1 import(no-cycle)"
  ])
})

it("each file that it leaves out is there", () => {
  const older = readFileSync(join(root, ".oxlintignore"), "utf8").split("\n").filter((line) =>
    line !== "" && !line.startsWith("#")
  )
  expect(older.filter((file) => !existsSync(join(root, file)))).toEqual([])
})
