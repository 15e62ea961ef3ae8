// Goal: an injected bug still fits the code around it, so that it does what its title says instead of throwing.
// Method: one run of the type checker on a copy of the sources, with each mutated file beside its original.
import { cpSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { bugs, mutatedFiles } from "./bugs.ts"
import type { Bug } from "./bugs.ts"

const project = join(import.meta.dirname, "../..")

/** A class with private members is incompatible with its own copy, even without a bug. */
const causedByCopy = /Property '#\w+' (in type '\w+' refers to a different member|is not accessible outside class)/

const typeErrors = (injected: ReadonlyArray<Bug>): Array<string> => {
  const cwd = temporaryDirectory()
  for (const path of ["src", "check", "package.json", "tsconfig.json"]) {
    cpSync(join(project, path), join(cwd, path), { recursive: true })
  }
  symlinkSync(join(project, "node_modules"), join(cwd, "node_modules"))
  const files: Array<string> = []
  for (const [n, bug] of injected.entries()) {
    for (const [file, text] of mutatedFiles(bug)) {
      if (!file.endsWith(".ts")) continue
      const copy = `${file}.${n}.${bug.id.replaceAll(/\W/g, "-")}.ts`
      writeFileSync(join(cwd, copy), text)
      files.push(copy)
    }
  }
  const compilerOptions = { noUnusedLocals: false, noUnusedParameters: false }
  const config = { extends: "./tsconfig.json", include: [], files, compilerOptions }
  writeFileSync(join(cwd, "mutants.json"), JSON.stringify(config))
  const tsc = join(project, "node_modules/.bin/tsc")
  const { stdout } = spawnSync(tsc, ["-p", "mutants.json", "--pretty", "false"], { cwd, encoding: "utf8" })
  return stdout.split(/\n(?=\S)/).filter((error) => !causedByCopy.test(error))
}

test("all injected bugs pass the type checker, except a control with an undefined name", () => {
  const control = {
    id: "control",
    edits: [{ file: "src/raft/Commit.ts", from: "const falling = ", to: "removed()\n  const falling = " }]
  }
  expect(typeErrors([...bugs, control])).toEqual([expect.stringMatching(/control\.ts.*Cannot find name 'removed'/)])
})
