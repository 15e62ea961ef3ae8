// Goal: the quick tier notices a change to a line that a mutant or a slow test replaces. Method: apply each edit.
import { globSync } from "node:fs"
import { join } from "node:path"
import { runInThisContext } from "node:vm"
import { expect, test } from "vitest"
import { source } from "../../check/zoo/mutants/Workshop.ts"
import { zooIds } from "../../check/zoo/Zoo.ts"
import { refactored } from "../check/models/proof/code/refactored.ts"
import { servedBugs } from "../check/models/proof/obligations/servedBugs.ts"
import { voteLines } from "../check/playground/edits.ts"
import { labBugs } from "../check/runs/driver/sampleLab.ts"
import { bugs, mutatedFiles } from "./bugs.ts"

const expectQuoted = (id: string, file: string, from: string): void =>
  expect.soft(source(file).split(from).length - 1, `${id}: occurrences of "${from}" in ${file}`).toBe(1)

test("the zoo's ids differ", () => {
  expect(new Set(zooIds).size).toBe(zooIds.length)
})

test("the bugs of the zoo, the labs and the simulations apply", () => {
  for (const bug of bugs) {
    const texts = mutatedFiles(bug)
    expect(texts.size, bug.id).toBeGreaterThan(0)
    for (const [file, text] of texts) expect(text, bug.id).not.toBe(source(file))
  }
  for (const [id, edits] of Object.entries(labBugs)) {
    for (const [file, from] of edits) expectQuoted(id, `examples/adapters/lab/sample/${file}`, from)
  }
})

test("the edits that the tests of the proof and the playground import apply", () => {
  for (const [title, spec, code] of Object.values(servedBugs).flat()) {
    expectQuoted(title, "spec/ReadRound.tla", spec[0])
    expectQuoted(title, "src/raft/ReadRound.ts", code[0])
  }
  for (const [file, change] of Object.entries(refactored)) {
    if (!file.endsWith("Steps.ts")) expect(change(source(file)), file).not.toBe(source(file))
  }
  for (const line of Object.values(voteLines)) expect(source("src/raft/Election.ts")).toMatch(line)
})

/** An edit in a test's text starts with two literals: `"PATH", "old",` or `file: "PATH", from: "old",`. */
const inlineEdit = /"((?:src|spec)\/[\w/]+\.\w+)",\s+(?:from: )?("(?:[^"\\]|\\.)*"|'[^']*'|`[^`$]*`),/g

test("the edits in the slow tests of the proof, the playground and the tutorials apply", () => {
  const cwd = join(import.meta.dirname, "../..")
  const tests = globSync("test/{check/models/proof,check/playground,docs}/**/{*.slow.test,edited,edits}.ts", { cwd })
  const edits = tests.flatMap((test) => Array.from(source(test).matchAll(inlineEdit), (match) => ({ test, match })))
  expect(edits.length).toBeGreaterThan(60)
  for (const { test, match: [, file, literal] } of edits) expectQuoted(test, file!, runInThisContext(literal!))
})
