/** Edits that the proof must not overlook, and a fact that it must not assume. */
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { obligations, queryOf, Theory } from "../../../../check/models/proof/obligations/index.ts"
import { anyServer, constant } from "../../../../check/models/proof/obligations/unknowns.ts"
import { attempt } from "../../../../check/models/proof/prove.ts"
import { mutate } from "../../../../check/zoo/mutants/Mutant.ts"
import { solver, withoutSolver } from "./solver.ts"

const read = (path) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8")

const sourcesWith = (...edits) => {
  const texts = mutate("planted", edits, read)
  return { read: (path) => texts.get(path) ?? read(path) }
}

const topics = ["rule TransferAction", "fold lemma MachineIsImage"]
const translate = (source, edit) => [...obligations(sourcesWith(edit), source, (topic) => topics.includes(topic))]

test.each([
  ["an unsatisfiable contract", "spec", "spec/proof/Link.tla", "s.nextIndex[j] <= n /\\", "n < n /\\", /GoesNoFurther/],
  ["a step without guards", "spec", "spec/proof/Safety.tla", "x.allowed /\\ Is", "Is", /Simulated/],
  ["an endless recursion", "spec", "spec/World.tla", "MachineAt(s, k - 1)", "MachineAt(s, k)", /k - 1/],
  [
    "a rule that the index omits",
    "code",
    "src/raft/index.ts",
    `export * from "./Transfer.ts"`,
    "",
    /TransferLeadership/
  ],
  [
    "a rule that the index hides",
    "code",
    "src/raft/index.ts",
    `"./World.ts"`,
    `"./World.ts"\nexport const Apply = 0`,
    /export \*/
  ]
])("%s is refused", (_, source, file, from, to, reason) => {
  expect(() => translate(source, { file, from, to })).toThrow(reason)
})

test.skipIf(!solver)(`the code may send only messages that Next receives${withoutSolver}`, async () => {
  const edit = {
    file: "src/raft/Transfer.ts",
    from: "[TimeoutNow(s, j)]",
    to: `[{ ...TimeoutNow(s, j), type: "New" }]`
  }
  const sends = translate("code", edit).find(({ name }) => name === "rule TransferAction")
  expect((await attempt(solver, queryOf(sends), { limit: 100_000 })).verdict).not.toBe("unsat")
})

test.skipIf(!solver)(`Replicate may send nothing although entries are waiting${withoutSolver}`, async () => {
  const theory = new Theory({ sources: sourcesWith(), source: "spec", wanted: () => true }, "Safety")
  const [sendsSome] = theory.claim("planted", {
    facts: new Map(),
    values: { s: anyServer("s"), j: constant("j", "Id") },
    goal: "s.nextIndex[j] <= lastIndex(s.log) => Replicate(s, j).sends # {}"
  })
  expect((await attempt(solver, queryOf(sendsSome), { limit: 100_000 })).verdict).not.toBe("unsat")
})
