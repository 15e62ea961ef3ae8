/** Bugs injected into Abstract.tla: each breaks a named obligation, and gets a counterexample of three servers. */
import { describe, expect, it } from "vitest"
import { findState } from "../../../../../check/models/proof/counterexample/findState.ts"
import { counterexampleText, explain } from "../../../../../check/models/proof/counterexample/index.ts"
import { not } from "../../../../../check/models/proof/logic/index.ts"
import { SolverMissing, startSolver } from "../../../../../check/models/proof/logic/Solver.ts"
import { obligations, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { edited, read } from "../edited.ts"

const solver = await startSolver().catch((error) => error instanceof SolverMissing ? undefined : Promise.reject(error))

const obligationOf = (sources, name) => obligations(sources, "spec", (topic) => topic === name).next().value

const bugs = [
  {
    title: "a server votes twice in a term",
    edit: ["spec/proof/Abstract.tla", "/\\ HasVoteLeft(A, v, c) /\\", "/\\"],
    breaks: "action Votes keeps OneVote",
    shows: ({ history, values }) =>
      expect(history.join("\n")).toMatch(new RegExp(`${values.v}.* voted for (?!${values.c})`))
  },
  {
    title: "a vote is granted without comparing logs",
    edit: ["spec/proof/Abstract.tla", " /\\ IsUpToDate(b, A.log[v])", ""],
    breaks: "action Votes keeps VotersPassOn",
    shows: ({ history, values }) => expect(history.join("\n")).toContain(`${values.v} acknowledged [t1`)
  },
  {
    title: "a follower truncates its log without a conflict",
    edit: ["spec/proof/Abstract.tla", "IF e \\preceq @ THEN @ ELSE e", "e"],
    breaks: "action Accepts keeps AckedIsKept",
    shows: ({ history, values }) =>
      expect([values.e, history]).toEqual([
        "[]",
        expect.arrayContaining([`in term 1, ${values.v} acknowledged [t1 a]`])
      ])
  },
  {
    title: "a crash loses an entry that the server has acknowledged",
    edit: ["spec/proof/Abstract.tla", " /\\ KeepsAcked(A, v, e)", ""],
    breaks: "action Loses keeps AckedIsKept",
    shows: ({ history, values }) =>
      expect([values.e, history]).toEqual([
        "[]",
        expect.arrayContaining([`in term 1, ${values.v} acknowledged [t1 a]`])
      ])
  },
  {
    title: "an entry of an older term is committed by counting",
    edit: ["spec/proof/Abstract.tla", " /\\ IsOfOwnTerm(A, v, e)", ""],
    breaks: "action Commits keeps CountedHadAcks",
    shows: ({ servers, values }) =>
      expect([values.e, servers.join()]).toEqual([
        "[t1 a]",
        expect.stringContaining(`${values.v} is a leader in term 2`)
      ])
  },
  {
    title: "a membership change begins before the last one is committed",
    edit: ["spec/proof/Abstract.tla", "LastChangeIsOver(A, v) /\\ IsNext", "IsNext"],
    breaks: "action Writes keeps PriorIsCommitted",
    shows: ({ values }) => expect(values.e).toMatch(/^(\[t1 \{[^\]]*\]){2}$/)
  },
  {
    title: "C_new follows C_old without a joint configuration",
    edit: ["spec/proof/Abstract.tla", " /\\ Old(e) = New(l)", ""],
    breaks: "action Writes keeps ChangesOverlap",
    shows: ({ values }) => expect(values.e).toMatch(/\[t1 \{/)
  }
]

describe.skipIf(solver === undefined)("a bug in the abstract Raft (needs z3-solver)", () => {
  it.each(bugs)("has a counterexample: $title", async ({ breaks, edit, shows }) => {
    const sources = edited(edit)
    const obligation = obligationOf(sources, breaks)
    expect((await attempt(solver, queryOf(obligation), { limit: 200_000 })).verdict).not.toBe("unsat")
    const found = await explain(sources, "spec", obligation, solver)
    const text = counterexampleText(found)
    expect(found).toMatchObject({ kind: "state", refutes: breaks })
    expect(found.servers).toHaveLength(3)
    shows(found)
    for (const { sentence } of [found.action, found.condition]) expect(sentence).toMatch(/\w+.*\.$/)
    expect(text).toContain("not necessarily reachable")
    expect(text).not.toContain("undefined")
  })

  it("has a counterexample: a lemma claims too much", async () => {
    const sources = edited([
      "spec/proof/Abstract.tla",
      "a \\preceq b => TermOf(a) <= TermOf(b)",
      "a \\preceq b => TermOf(a) = TermOf(b)"
    ])
    const found = await explain(sources, "spec", obligationOf(sources, "lemma TermsRise"), solver)
    expect(found.values).toEqual({ a: "[]", b: "[t1 a]", t: "1" })
    expect(counterexampleText(found)).toContain("this lemma is false in the state")
  })

  it("is not reported for a true obligation that only lacks its slice", async () => {
    const obligation = { ...obligationOf({ read }, "action Campaigns keeps VotesArePast"), slice: [] }
    expect((await attempt(solver, queryOf(obligation))).verdict).toBe("sat")
    // The larger universes take several seconds.
    const { facts, given, goal } = obligation
    const found = process.env.LOCKSTEP_SWEEP
      ? await explain({ read }, "spec", obligation, solver)
      : await findState(solver, facts.values(), [...given, not(goal)], { logs: 2, lastTerm: 2, changes: true })
    expect(found).toBeUndefined()
  })
})
