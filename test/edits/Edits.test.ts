// Goal: the quick tier notices a change to a line that a mutant or a slow test replaces. Method: apply each edit.
import { globSync } from "node:fs"
import { join } from "node:path"
import { runInThisContext } from "node:vm"
import { expect, test } from "vitest"
import { mutate } from "../../check/zoo/mutants/Mutant.ts"
import type { Edit, Variant } from "../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../check/zoo/mutants/mutants.ts"
import { source } from "../../check/zoo/mutants/Workshop.ts"
import { vacuous, watchers } from "../../check/zoo/watchers.ts"
import { refactored } from "../check/models/proof/code/refactored.ts"
import { servedBugs } from "../check/models/proof/obligations/servedBugs.ts"
import { voteLines } from "../check/playground/edits.ts"
import { labBugs } from "../check/runs/driver/sampleLab.ts"
import { controls } from "../check/zoo/labs/controls.ts"
import { replicaMistakes } from "../check/zoo/simulation/replicaMutants.ts"
import { mistakes as shardMistakes } from "../check/zoo/simulation/shardMutants.ts"
import { mistakes as systemMistakes } from "../check/zoo/simulation/systemMutants.ts"

interface Bug {
  readonly edits: ReadonlyArray<Edit>
  readonly spec?: ReadonlyArray<Edit>
  readonly given?: Partial<Variant>
}

const expectApplies = (id: string, { edits, given, spec = [] }: Bug): void => {
  const texts = mutate(id, [...given?.code ?? [], ...given?.spec ?? [], ...edits, ...spec], source)
  expect(texts.size, id).toBeGreaterThan(0)
  for (const [file, text] of texts) expect(text, id).not.toBe(source(file))
}

const expectQuoted = (id: string, file: string, from: string): void =>
  expect.soft(source(file).split(from).length - 1, `${id}: occurrences of "${from}" in ${file}`).toBe(1)

test("the zoo's mutants apply, and their ids differ", () => {
  const all = [...mutants, ...watchers, vacuous.code, vacuous.spec]
  for (const mutant of all) expectApplies(mutant.id, mutant)
  expect(new Set(all.map(({ id }) => id)).size).toBe(all.length)
})

test("the bugs of the labs and the simulations apply", () => {
  for (const control of controls) expectApplies(control.id, control)
  for (const bugs of [replicaMistakes, shardMistakes, systemMistakes]) {
    for (const [id, bug] of Object.entries(bugs)) expectApplies(id, bug)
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
