/** The proof of reads is not vacuous: wrong rules and false claims break it. */
import { readFileSync } from "node:fs"
import { beforeAll, describe, expect, it } from "vitest"
import { startSolver } from "../../../../../check/models/proof/logic/Solver.ts"
import { obligations, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { readMutants } from "../../../../../check/zoo/mutants/reads.ts"

const isInstalled = await import("z3-solver").then(() => true, () => false)

let solver

const sourcesWith = (edits) => ({
  read: (path) =>
    edits.filter(({ file }) => file === path).reduce((text, { from, to }) => {
      expect(text.split(from), from).toHaveLength(2)
      return text.replace(from, () => to)
    }, readFileSync(new URL(`../../../../../${path}`, import.meta.url), "utf8"))
})

const results = new Map()

/** Whether the one obligation with this name is proved. The limit is enough for the unchanged sources. */
const isProved = async (name, source, edits = []) => {
  const key = JSON.stringify([name, source, edits])
  if (!results.has(key)) {
    const wanted = (topic) => topic === `reads ${name}`
    const queries = Array.from(obligations(sourcesWith(edits), source, wanted), (each) => queryOf(each))
    expect(queries).toHaveLength(1)
    results.set(key, await attempt(solver, queries[0], { limit: 1_000_000 }))
  }
  return results.get(key).verdict === "unsat"
}

const expectBroken = async (name, source, edits) => {
  expect(await isProved(name, source)).toBe(true)
  expect(await isProved(name, source, edits)).toBe(false)
}

describe.skipIf(!isInstalled)("the proof of reads (needs z3-solver)", () => {
  beforeAll(async () => {
    solver = await startSolver()
  })

  it.each([
    ["Q01", "StaleIsOvertaken"],
    ["Q02", "ConfirmingTakesQuorum"],
    ["Q06", "ConfirmingTakesQuorum"],
    ["Q13", "ConfirmingTakesQuorum"],
    ["Q21", "rule ReceiveInstallSnapshotRequest"]
  ])("fails for the mutant %s at %s, in each source", async (id, name) => {
    const mutant = readMutants.find((each) => each.id === id)
    await expectBroken(name, "spec", mutant.spec)
    await expectBroken(name, "code", mutant.edits)
  })

  it("fails if a server confirms the leader of an earlier term", () =>
    expectBroken("VouchingChangesNothing", "spec", [
      { file: "spec/Vouch.tla", from: "== s.currentTerm = term", to: "== s.currentTerm >= term" }
    ]))

  it("fails if a leader that steps down keeps the replies to its rounds", () =>
    expectBroken("rule CheckQuorumAction", "spec", [
      { file: "spec/Election.tla", from: "!.answered = forAll({}, 0), ", to: "" }
    ]))

  it.each([
    ["OwnCommitsStay", "spec/proof/Reads.tla", "=> HasOwnCommits(r, x.after)", '=> r.role # "leader"'],
    ["OvertakenStays", "spec/proof/Reads.tla", "IsOvertaken(read, vouchers, x.after, WithRoundOf(H, r))", "FALSE"],
    ["OvertakenLacksQuorum", "spec/proof/Reads.tla", "~ HasQuorumFor(s, read, vouchers, A)", 's.role # "leader"']
  ])(
    "does not prove a false conclusion from the premises of %s",
    (name, file, from, to) => expectBroken(name, "spec", [{ file, from, to }])
  )
})
