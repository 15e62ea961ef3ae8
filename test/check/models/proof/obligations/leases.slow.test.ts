// Goal: the proof of leases is not vacuous. Method: wrong rules, weaker assumptions and false claims must break it.
import { describe, expect, test } from "vitest"
import { SolverMissing, startSolver } from "../../../../../check/models/proof/logic/Solver.ts"
import { obligations, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { edited } from "../edited.ts"

const solver = await startSolver().catch((error) => error instanceof SolverMissing ? undefined : Promise.reject(error))
const Leases = "spec/proof/Leases.tla"

/** The limit is enough for the unchanged sources. */
const isProved = async (name, source, edits) => {
  const wanted = (topic) => topic === `lease ${name}`
  const queries = Array.from(obligations(edited(...edits), source, wanted), (each) => queryOf(each))
  expect(queries).not.toEqual([])
  for (const query of queries) if ((await attempt(solver, query, { limit: 600_000 })).verdict !== "unsat") return false
  return true
}

const expectBroken = async (name, source, edits) => {
  expect(await isProved(name, source, [])).toBe(true)
  expect(await isProved(name, source, edits)).toBe(false)
}

const asTriples = (edits) => edits.map(({ file, from, to }) => [file, from, to])

describe.skipIf(solver === undefined)("the proof of leases (needs z3-solver)", () => {
  test("names the condition of each obligation of a rule", () => {
    const names = Array.from(
      obligations(edited(), "code", (topic) => topic === "lease rule RestartAction"),
      ({ name }) => name
    )
    expect(names).toContain("lease rule RestartAction / KeepsTime / IsTimely")
  })

  test.for([
    ["Q08", "LeaseTakesQuorum"],
    ["Q09", "rule ReceiveRequestVoteRequest"],
    ["Q09b", "rule RestartAction"],
    ["Q09c", "rule ReceiveRequestVoteResponse"]
  ])("fails for the mutant %s at %s, in each source", async ([id, name]) => {
    const mutant = mutants.find((each) => each.id === id)
    await expectBroken(name, "spec", asTriples(mutant.spec))
    await expectBroken(name, "code", asTriples(mutant.edits))
  })

  test.for([
    [
      "a leader does not record its TimeoutNow",
      "rule TransferAction",
      ["spec/Transfer.tla", "!.handedOver = TRUE", "!.handedOver = FALSE"],
      ["src/raft/Transfer.ts", "handedOver: true", "handedOver: false"]
    ],
    [
      "a leader keeps its lease after TimeoutNow",
      "LeaseTakesQuorum",
      ["spec/Read.tla", "  /\\ ~ s.handedOver\n", ""],
      ["src/raft/Read.ts", "!s.handedOver && ", ""]
    ],
    [
      "a new leader has a lease before it knows what is committed",
      "LeaseTakesQuorum",
      ["spec/Read.tla", "  /\\ KnowsCommitted(s)\n", ""],
      ["src/raft/Read.ts", "!s.handedOver && KnowsCommitted(s)", "!s.handedOver"]
    ],
    ["an accepted request does not reset the timer", "rule ReceiveAppendEntriesRequest", [
      "spec/Replication.tla",
      "lastNew, m.round)}, TRUE)",
      "lastNew, m.round)}, FALSE)"
    ], [
      "src/raft/Replication.ts",
      "lastNew, m.round)], resetElectionTimer: true",
      "lastNew, m.round)], resetElectionTimer: false"
    ]]
  ])("fails if %s, in each source", async ([, name, ofSpec, ofCode]) => {
    await expectBroken(name, "spec", [ofSpec])
    await expectBroken(name, "code", [ofCode])
  })

  test.for([
    ["a lease allows for the drift only once", "<= ElectionTimeout - 2 * Drift", "<= ElectionTimeout - Drift"],
    ["a lease has no spare tick", "Nanoseconds(Settings.lease + 1) <=", "Nanoseconds(Settings.lease) <="],
    ["a round is two ticks ahead of the clock", "Nanoseconds(round - 1)", "Nanoseconds(round - 2)"],
    ["a silence is a nanosecond shorter", "from[j]) + ElectionTimeout", "from[j]) + ElectionTimeout - 1"],
    ["clocks drift without limit", " /\\ DriftIsBounded /\\", " /\\"]
  ])("fails if %s", ([, from, to]) => expectBroken("rule LeaderContactLostAction", "spec", [[Leases, from, to]]))

  test.for([
    ["LeaseHasNoSuccessor", "  => IsLatest(s, A)", `  => s.role # "leader"`],
    ["LatestIsCurrent", "    IsCurrent(s, g)\n==", `    s.role # "leader"\n==`],
    ["VotersStayFree", "  => VotersAreFree(e.after,", "  => ~ e.does.Votes /\\ VotersAreFree(e.after,"]
  ])(
    "does not prove a false conclusion from the premises of %s",
    ([name, from, to]) => expectBroken(name, "spec", [[Leases, from, to]])
  )
})
