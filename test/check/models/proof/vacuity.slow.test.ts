/** The proof is not vacuous: its assumptions are consistent, and each abstract action can be enabled. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { findState } from "../../../../check/models/proof/counterexample/findState.ts"
import { not, symbol } from "../../../../check/models/proof/logic/index.ts"
import { SolverMissing, startSolver } from "../../../../check/models/proof/logic/Solver.ts"
import {
  abstractActions,
  namesOf,
  obligations,
  queryOf,
  Theory
} from "../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../check/models/proof/prove.ts"
import { Random } from "../../../../check/tools/support/Random.ts"

const solver = await startSolver().catch((error) => error instanceof SolverMissing ? undefined : Promise.reject(error))
const sources = { read: (path) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8") }
const isSweep = Boolean(process.env.LOCKSTEP_SWEEP)

const obligationOf = (name) => obligations(sources, "spec", (topic) => topic === name).next().value

describe.skipIf(solver === undefined)("on three servers (needs z3-solver)", () => {
  const theory = new Theory({ sources, source: "spec", wanted: () => true }, "Safety")
  const { facts } = obligationOf("action Votes keeps OneVote")
  const actions = abstractActions(theory)
  const small = { logs: 2, lastTerm: 1, changes: false }
  const exists = async (formulas, size) => await findState(solver, facts.values(), formulas, size) !== undefined

  it("the axioms without indexes and the invariant hold in a state with a committed joint configuration", async () => {
    const { invariant, order } = namesOf(theory.modules)
    expect([...facts.keys()]).toEqual(expect.arrayContaining([...order, ...invariant]))
    const wanted = theory.formula("\\E v \\in Ids : Old(A.commit[v]) # New(A.commit[v])")
    expect(await exists([wanted], { ...small, changes: true })).toBe(true)
  })

  it("no state of the invariant has two leaders in a term", async () => {
    const wanted = theory.formula("\\E c, d \\in Ids : c # d /\\ A.leader[c, 1] /\\ A.leader[d, 1]")
    expect(await exists([wanted], small)).toBe(false)
  })

  /** An action that is enabled only where it changes nothing would be vacuous too. */
  const effects = {
    Follows: "B.term[v] # A.term[v]",
    Campaigns: "B.role[v] # A.role[v]",
    Votes: "c # v /\\ B.voted[v, 1, c] /\\ ~ A.voted[v, 1, c]",
    Wins: "B.leader[v, 1] /\\ ~ A.leader[v, 1]",
    Writes: "B.log[v] # A.log[v]",
    Saves: "B.acked[v, 1, e] /\\ ~ A.acked[v, 1, e]",
    Loses: "B.log[v] # A.log[v] /\\ A.known[A.log[v], 1]",
    Accepts: "B.log[v] # A.log[v]",
    Commits: "B.known[e, 1] /\\ ~ A.known[e, 1]",
    Learns: "A.commit[v] \\prec B.commit[v]"
  }

  it.each(actions)("the action $name is enabled in a state of the invariant, and changes it", async (action) => {
    const effect = theory.formula(effects[action.name], { ...action.values, B: action.after })
    expect(await exists([action.may, effect], small)).toBe(true)
  })
})

/** Whether contradictory assumptions could have proved the obligation: the opposite goal gets more steps than it took. */
const isOppositeProved = async (obligation) => {
  const { steps, verdict } = await attempt(solver, queryOf(obligation))
  expect([obligation.name, verdict]).toEqual([obligation.name, "unsat"])
  const opposite = queryOf({ ...obligation, goal: not(obligation.goal) })
  return (await attempt(solver, opposite, { limit: steps + 20_000 })).verdict === "unsat"
}

/** Up to `count` of the items, without repetition. */
const sample = (random, items, count) =>
  items.map((item) => [random.fraction(), item]).sort(([a], [b]) => a - b).slice(0, count).map(([, item]) => item)

describe.skipIf(solver === undefined)("the opposite of an obligation (needs z3-solver)", () => {
  it("is proved if the assumptions contradict each other", async () => {
    const obligation = obligationOf("action Votes keeps OneVote")
    const p = symbol("p", [], "Bool")
    expect(await isOppositeProved({ ...obligation, given: [...obligation.given, p, not(p)] })).toBe(true)
  })

  it.each(["spec", "code"])("is not proved with the same effort, from %s", async (source) => {
    const topics = new Set()
    Array.from(obligations(sources, source, (topic) => !topics.add(topic)))
    const relevant = [...topics].filter((topic) => source === "spec" || isSweep || topic.startsWith("rule "))
    const groups = Map.groupBy(relevant, (topic) => topic.split(" ")[0])
    const random = new Random(1)
    const some = (items, count) => isSweep ? items : sample(random, items, count)
    // Most topics of actions have no obligation: the action leaves that part of the invariant unchanged.
    const chosen = new Set([...groups].flatMap(([group, all]) => some(all, group === "action" ? 12 : 1)))
    const own = obligations(sources, source, (topic) => chosen.has(topic))
      .filter((obligation) => source === "spec" || obligation.source === "code")
    const byTopic = Map.groupBy(own, ({ name }) => name.split(" / ")[0])
    const tried = [...byTopic.values()].flatMap((parts) => some(parts, 2))
    const vacuous = []
    for (const obligation of tried) if (await isOppositeProved(obligation)) vacuous.push(obligation.name)
    expect(vacuous).toEqual([])
    const covered = tried.map(({ group }) => group)
    expect(covered).toEqual(expect.arrayContaining(["rule", ...source === "spec" ? groups.keys() : []]))
  })
})
