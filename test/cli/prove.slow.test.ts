// Goal: `lockstep prove` exits as documented, and claims no more than it proved. Method: run it on one lemma.
import { readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()

const prove = (args: ReadonlyArray<string>, node: ReadonlyArray<string> = []) =>
  spawnSync(process.execPath, [...node, main(), "prove", ...args], { encoding: "utf8" })
const lemma = ["--source", "spec", "--workers", "1", "--only", "^lemma TermsRise"]

test("a selection is proved as partial, and saved as SMT-LIB", () => {
  const saved = join(directory, "saved")
  const { status, stdout } = prove([...lemma, "--save", saved])
  expect(stdout).toContain("proved (partial): 1 of 1 obligation")
  expect(stdout).not.toContain("ElectionSafety")
  expect(status).toBe(0)
  expect(readdirSync(saved).map((name) => readFileSync(join(saved, name), "utf8")))
    .toEqual([expect.stringMatching(/\(set-logic ALL\)[^]+\(assert [^]+\(check-sat\)\n$/)])
})

test("too few steps leave the named obligation undecided", () => {
  const { status, stdout } = prove([...lemma, "--limit", "1000", "--json"])
  expect(JSON.parse(stdout))
    .toMatchObject({ verdict: "undecided", obligations: [{ name: "lemma TermsRise", verdict: "undecided" }] })
  expect(status).toBe(3)
})

test.for(
  [
    ["--only (", "--only: Invalid regular expression"],
    ["--only ^nothing --source spec --workers 1", "no obligation matches"],
    ["--limit 0", "--limit must be from 1"],
    ["--pin --source spec", "--pin needs the whole proof"]
  ] as const
)("%s is bad usage", ([args, message]) => {
  expect(prove(args.split(" "))).toMatchObject({ status: 2, stdout: "", stderr: expect.stringContaining(message) })
})

test("without z3-solver it prints the line that installs it", () => {
  const hide = join(directory, "hide.cjs")
  writeFileSync(
    hide,
    `
    const Module = require("node:module"), resolve = Module._resolveFilename
    Module._resolveFilename = (name, ...rest) => resolve(name.replace("z3-solver", "./not-installed"), ...rest)`
  )
  expect(prove(lemma, ["--require", hide]))
    .toMatchObject({ status: 4, stdout: "", stderr: expect.stringMatching(/^[^\n]*npm install z3-solver@[\d.]+\n$/) })
})
