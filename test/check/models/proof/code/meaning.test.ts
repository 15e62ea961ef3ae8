/** The reader against JavaScript itself: on corners of the language, and on steps of random executions. */
import { describe, expect, it } from "vitest"
import { rulesOf } from "../../../../../check/models/proof/code/index.ts"
import { loadCode } from "../../../../../check/models/proof/concrete/index.ts"
import { and, eq, ite, le, not, number, smt, sum, symbol, word } from "../../../../../check/models/proof/logic/index.ts"
import { prove } from "../../../../../check/models/proof/prove.ts"
import { asSet, record, setOf, tuple } from "../../../../../check/models/proof/symbolic/index.ts"
import { solver, withoutSolver } from "../solver.ts"
import { compareWithCode, sampleSteps } from "../symbolic/faithful.ts"
import { edited, newEvaluator, unchanged } from "./edited.ts"

const real = {
  id: "s1", votedFor: "s2", currentTerm: 3, role: "leader", members: ["s1", "s2"], matchIndex: { s1: 1 },
  data: ["a", "b", "c"], log: { lastIncludedIndex: 4, lastIncludedTerm: 2, pages: [] }
}

const [s1, s2] = real.members.map((j) => symbol(j, [], "Id"))
const term = symbol("theTerm", [], "Int")
const symbolic = record({
  id: () => s1,
  votedFor: () => s2,
  currentTerm: () => term,
  role: () => word("leader"),
  members: () => setOf([s1, s2]),
  matchIndex: () => ({ kind: "function", domain: [setOf([s1])], at: () => number(1) }),
  data: () => tuple(real.data.map(word)),
  log: () => record({ lastIncludedIndex: () => number(4), lastIncludedTerm: () => number(2), entries: () => tuple([]) })
})
const premises = and(not(eq(s1, s2)), eq(term, number(3)))
const count = (set) => sum([s1, s2].map((j) => [1, ite(asSet(set).has(j), number(1), number(0))]))

const counting = newEvaluator()
counting.given.Majority = (part, whole) => not(le(sum([[2, count(part())]]), count(whole())))

const missing = "s.matchIndex[s.votedFor]"

/** Bodies of a function of `s`, with the imports that they need. The reader must find JavaScript's result. */
const exact = [
  [`${missing} <= 0 || ${missing} > 0`],
  [`${missing} + 1 > ${missing}`],
  [`Math.max(${missing}, 5) >= 5`],
  [`{ const f = (n) => n < 1 || n >= 1; return f(${missing}) }`],
  [`(s.currentTerm > 0 ? ${missing} : 0) >= 0`],
  [`${missing} !== 0 && (${missing} ?? 7) === 7 && (s.matchIndex[s.id] ?? 7) === 1`],
  [`{ let k = ${missing}; while (k < 5) k++; return k >= 5 }`],
  ["{ let k = 9; const first = k; while (k > 0 && k > s.currentTerm) k--; return first - k === 6 }"],
  ["s.members.map((j) => s.currentTerm).find((n) => n > 3) <= 9"],
  ["{ if (s.currentTerm > 3) return true; else return false }"],
  [`{ switch (s.role) { case "follower": return false; case "leader": return true } }`],
  ["{ const f = (a, b = a + 1) => b; return f(1) === 2 && f(1, 5) === 5 }"],
  ["{ const lastIndex = (log) => 0; return lastIndex(s.log) === 0 }", "lastIndex"],
  ["lastIndex(s.log) === 2", "lastTerm as lastIndex"],
  ["last(s.log) === 4", "lastIndex as last"],
  ["{ const placed = (a) => false; return placed(true) }"],
  ["(s.currentTerm > 0 ? [s.id] : []).includes(s.id)"],
  ["(s.currentTerm > 3 ? [s.id] : [s.votedFor, s.id]).includes(s.votedFor)"],
  ["2 * [...new Set([s.id, s.id])].length > s.members.length"],
  ["s.data.slice(0 - 1).length === 1 && s.data.slice(0 - 9).length === 3 && s.data.slice(9).length === 0"],
  [`[...s.data, ...s.data][s.currentTerm] === "a"`],
  ["({ ...s.matchIndex, [s.id]: 5, [s.id]: 6 })[s.id] === 6"],
  ["({ currentTerm: 0, ...s }).currentTerm === 3 && ({ ...s, currentTerm: 0 }).currentTerm === 0"],
  ["{ const t = {}; for (const j of s.members) if (j !== s.id) t[j] = 2; return Object.keys(t).includes(s.id) }"]
]

/** The reader does not know their result, and must allow JavaScript's. */
const open = [
  ["2 * [s.id, s.id].length > s.members.length"],
  ["2 * [...[s.id], s.id].length > s.members.length"],
  ["({ ...s }) === s"],
  ["{ const same = (a, b) => a === b; return same(s, s) && !same(s, { ...s }) }"],
  [`{ const copy = (j) => j === s.id ? s : { ...s }
    return s.members.every((j) => (copy(j) === s) === (j === s.id)) }`],
  ["[1, 2].find((n) => true) !== 2 && [2, 1].find((n) => true) !== 1"],
  [`{ const e = { term: 1, type: "noop", value: "" }
    return lastIndex(replaceAfter(replaceAfter(s.log, 4, [e, e]), 3, [])) === 5 }`, "lastIndex, replaceAfter"]
]

/** Mistakes that only the code can have, with an obligation that each breaks. */
const mistakes = [
  ["a vote that counts twice", "rule TimeoutAction / MayWin / Quorum",
    "Election", "votesGranted: [s.id],", "votesGranted: [s.id, s.id],"],
  ["an import under a false name", "rule TimeoutAction / Means",
    "Message", "lastTerm,", "lastIndex as lastTerm,"],
  ["a step that depends on a missing row", "rule ApplyAction / MayFollow", "Commit", "{ ...s, lastApplied",
    "{ ...s, currentTerm: s.answered[s.id] < 0 || s.answered[s.id] >= 0 ? s.currentTerm : 0, lastApplied"]
]

/** What the solver says to the reader's formula having the result of JavaScript, and to its having the other one. */
const verdicts = async (body, imports = "") => {
  const { sources } = edited("Vouch", "s.currentTerm === term\n", `${body}\nimport { ${imports} } from "./Server.ts"\n`)
  const result = loadCode(sources.read, ["src/raft/Vouch.ts"]).Vouches(real)
  const formula = rulesOf(sources)(counting).Vouches(() => symbolic)
  const ask = async (claim) =>
    (await solver.ask(smt([[undefined, premises], [undefined, claim]]).text, { rlimit: 200_000 })).verdict
  return { same: await ask(result ? formula : not(formula)), other: await ask(result ? not(formula) : formula) }
}

const titled = (rows) => rows.map((row) => [row[0].replaceAll(/\s+/g, " ").slice(0, 80), row])

describe.skipIf(!solver)(`the reader${withoutSolver}`, () => {
  it.each(titled(exact))("agrees on %s", async (_, row) => {
    expect(await verdicts(...row)).toEqual({ same: "sat", other: "unsat" })
  })

  it.each(titled(open))("allows the result of %s", async (_, row) => {
    expect((await verdicts(...row)).same).toBe("sat")
  })

  it.each(mistakes)("lets the proof fail for %s", async (_, name, ...edit) => {
    const topic = name.split(" / ")[0]
    const attempt = (sources) => prove({
      sources, source: "code", wanted: (other) => other === topic, only: new RegExp(`${name}$`), solvers: [solver],
      limit: 300_000
    })
    expect((await attempt(unchanged)).verdict).toBe("proved")
    const { failed, refusal } = await attempt(edited(...edit).sources)
    expect(refusal).toBeUndefined()
    expect(failed).not.toEqual([])
  })

  it("yields the steps that the running code takes", async () => {
    const evaluator = newEvaluator()
    const samples = await sampleSteps(process.env.LOCKSTEP_SWEEP ? 4 : 1)
    const oneOfEachAction = new Map(samples.map((step) => [step.action, step]))
    const steps = process.env.LOCKSTEP_SWEEP ? samples : [...oneOfEachAction.values()]
    const rules = rulesOf(unchanged)(evaluator)
    const outcomes = await compareWithCode({ evaluator, rules, solver, steps })
    expect(outcomes.wrong).toEqual([])
    expect(outcomes.only.length).toBeGreaterThan(0.7 * steps.length)
  })
})
