// Goal: the verdict includes the trusted functions, and an interrupt ends a busy Z3. Method: a mutant; a hard query.
import { expect, test } from "vitest"
import { checkProof } from "../../../../check/models/proof/checkProof.ts"
import { projectSources } from "../../../../check/models/proof/projectSources.ts"
import { reportText } from "../../../../check/models/proof/Report.ts"
import { withSolvers } from "../../../../check/models/proof/SolverThread.ts"
import { mutate } from "../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../check/zoo/mutants/mutants.ts"

test("mutant S07 in the code alone is refuted by the test of a trusted function", async () => {
  const texts = mutate("S07", mutants.find(({ id }) => id === "S07")!.edits, projectSources.read)
  const sources = { read: (path: string) => texts.get(path) ?? projectSources.read(path) }
  const report = await checkProof({ sources, from: ["code"], only: /^lemma TermsRise/, workers: 1 })
  expect(report.verdict).toBe("refuted")
  expect(reportText(report)).toMatch(/refuted \(code\): \S*compact differs/)
})

test("a proof of sessions names the code that it does not cover", async () => {
  const report = await checkProof({ from: ["code"], only: /^sessions served start/, workers: 1 })
  expect(report.uncovered?.around).toContain("src/shards/Machine.ts:groupMachine")
  expect(reportText(report)).toMatch(/Not covered, around the rule of sessions:.*groupMachine/s)
})

test("an interrupt ends a solver in the middle of a query", async () => {
  // The smallest solution has 16 digits.
  const cubes = "(declare-const x Int)(declare-const y Int)(declare-const z Int)"
    + "(assert (= (+ (* x x x) (* y y y) (* z z z)) 33))"
  const controller = new AbortController()
  const asked = withSolvers(1, controller.signal, ([solver]) => {
    setTimeout(() => controller.abort(), 200)
    return solver!.ask(cubes, {})
  })
  await expect(asked).rejects.toMatchObject({ name: "AbortError" })
})
