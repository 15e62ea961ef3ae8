/** The reader against JavaScript itself: on corners of the language, and on steps of random executions. */
import { describe, expect, it } from "vitest"
import { rulesOf } from "../../../../../check/models/proof/code/index.ts"
import { prove } from "../../../../../check/models/proof/prove.ts"
import { edited } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"
import { compareWithCode, sampleSteps } from "../symbolic/faithful.ts"
import { verdicts } from "./compared.ts"
import { newEvaluator, unchanged } from "./edited.ts"
import { refactored } from "./refactored.ts"

const missing = "s.matchIndex[s.votedFor]"

/** Bodies of a function of `s`, with the imports that they need. The reader must find JavaScript's result. */
const exact = [
  ["({ piece: s.data[s.currentTerm] }).piece === undefined"],
  ["[s.data[0], s.data[s.currentTerm]].some((piece) => piece === undefined)"],
  [`{ const [first = "z", last = "z"] = [s.data[0], s.data[s.currentTerm]]; return first === "a" && last === "z" }`],
  [`({ ...s, ...(s.currentTerm > 3 ? { role: "a" } : { role: "b" }) }).role === "b"`],
  [`{ const patch = { ...{ role: "a" }, currentTerm: 0 }; return { ...s, ...patch }.role === "a" }`],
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
  ["{ const t = {}; for (const j of s.members) if (j !== s.id) t[j] = 2; return Object.keys(t).includes(s.id) }"],
  [`{ const o = { n: ${missing} }; return o.n < 0 || o.n >= 0 }`],
  [`{ const n = { ...s.matchIndex, [s.id]: ${missing} - ${missing} }[s.id]; return n === 0 }`],
  [`[s.votedFor].map((j) => s.matchIndex[j]).every((n) => n < 0 || n >= 0)`],
  [`${missing} === ${missing} && ${missing} !== s.matchIndex[s.id] && !(${missing} + 1)`],
  [`(s.data[9] ?? "a") === (s.data[9] ?? "b")`],
  [`!"" && !0 && !null && !!s.role && !![] && (0 ?? 1) === 0 && (0 || 1) === 1 && (s.currentTerm && 5) === 5`],
  ["{ const f = (a = 1) => a; return f(null) === null && f(undefined) === 1 && f(0, 2) === 0 }"],
  ["{ let n = 1; if (s.currentTerm > 0) { let n = 2; n++ } { const m = n; n = m + 4 } return n === 5 }"],
  ["{ let n = 1; const old = n; n = 2; const f = () => n; return old + f() === 3 }"],
  [`{ let n = 0; switch (s.currentTerm) { default: n = 5; case 1: { const n = 7; break } case 2: n = 6 }
    return n === 5 }`],
  ["{ const f = () => { if (s.currentTerm > 3) return 1 }; return f() === undefined }"],
  ["{ const o = s.currentTerm > 3 ? { a: 1 } : undefined; return { a: 2, ...o }.a === 2 }"],
  ["{ const t = {}; for (const j of s.members) if (j === s.id) t[j] = 1; else t[j] = 2; return t[s.votedFor] === 2 }"],
  ["s.members.length < 2 * [s.id].length || s.members.length / 2 >= s.members.length || s.members.length < 1"]
]

/** The reader does not know their result, and must allow JavaScript's. */
const open = [
  ["2 * [s.id, s.id].length > s.members.length"],
  ["2 * [...[s.id], s.id].length > s.members.length"],
  ["2 * [s.id, s.id].filter((j) => j === s.id).length > s.members.length"],
  ["2 * [...s.members, ...s.members].filter((j) => j === s.id).length > s.members.length"],
  [`[${missing}].find((n) => !(n >= 0)) === 0`],
  [`(${missing} + 1 ?? 0) !== 0 && ({ n: ${missing} }.n ?? 0) === 0`],
  ["({ ...s }) === s"],
  ["{ const same = (a, b) => a === b; return same(s, s) && !same(s, { ...s }) }"],
  [`{ const copy = (j) => j === s.id ? s : { ...s }
    return s.members.every((j) => (copy(j) === s) === (j === s.id)) }`],
  ["[1, 2].find((n) => true) !== 2 && [2, 1].find((n) => true) !== 1"],
  [
    `{ const e = { term: 1, type: "noop", value: "" }
    return lastIndex(replaceAfter(replaceAfter(s.log, 4, [e, e]), 3, [])) === 5 }`,
    "lastIndex, replaceAfter"
  ]
]

/** Mistakes that only the code can have, with an obligation that each breaks. */
const mistakes = [
  [
    "a vote that counts twice",
    "rule TimeoutAction / MayWin / Quorum",
    "src/raft/Election.ts",
    "  votesGranted: [s.id],",
    "  votesGranted: [s.id, s.id],"
  ],
  [
    "an import under a false name",
    "rule TimeoutAction / Means",
    "src/raft/Message.ts",
    "lastTerm,",
    "lastIndex as lastTerm,"
  ],
  [
    "a step that depends on a missing row",
    "rule ApplyAction / MayFollow",
    "src/raft/Commit.ts",
    "{ ...s, lastApplied",
    "{ ...s, currentTerm: s.answered[s.id] < 0 || s.answered[s.id] >= 0 ? s.currentTerm : 0, lastApplied"
  ],
  [
    "an index that may be NaN",
    "rule ApplyAction / Is / CommitFits",
    "src/raft/Commit.ts",
    "lastApplied: s.lastApplied + 1",
    "lastApplied: Math.min(Math.max(s.lastApplied, s.answered[s.id]), s.commitIndex)"
  ],
  [
    "a vote that counts twice after a filter",
    "rule TimeoutAction / MayWin / Quorum",
    "src/raft/Election.ts",
    "  votesGranted: [s.id],",
    "  votesGranted: [s.id, s.id].filter((j) => j === s.id),"
  ],
  [
    "a configuration with a server twice",
    "rule ChangeAction / MayWrite / IsNextConfiguration",
    "src/raft/Membership.ts",
    "const next = sorted(voters)",
    "const next = [...sorted(voters), s.id]"
  ]
]

const titled = (rows) => rows.map((row) => [row[0].replaceAll(/\s+/g, " ").slice(0, 80), row])

describe.skipIf(!solver)(`the reader${withoutSolver}`, () => {
  it.each(titled(exact))("agrees on %s", async (_, row) => {
    expect(await verdicts(...row)).toEqual({ same: "sat", other: "unsat" })
  })

  it.each(titled(open))("allows the result of %s", async (_, row) => {
    expect((await verdicts(...row)).same).toBe("sat")
  })

  it.each(mistakes)("makes the proof fail for %s", async (_, name, ...edit) => {
    const topic = name.split(" / ")[0]
    const attempt = (sources) =>
      prove({
        sources,
        source: "code",
        wanted: (other) => other === topic,
        only: new RegExp(`${name}$`),
        solvers: [solver],
        limit: 300_000
      })
    expect((await attempt(unchanged)).verdict).toBe("proved")
    const { failed, refusal } = await attempt(edited(edit))
    expect(refusal).toBeUndefined()
    expect(failed).not.toEqual([])
  })

  it("lets the proof hold for a refactored rule", async () => {
    const read = (path) => {
      const text = path.endsWith("Steps.ts") ? "" : unchanged.read(path)
      if (path in refactored) expect(refactored[path](text)).not.toBe(text)
      return refactored[path]?.(text) ?? text
    }
    const { failed, refusal, verdict } = await prove({
      sources: { read },
      source: "code",
      wanted: (topic) => topic === "rule TimeoutAction",
      only: /May/,
      solvers: [solver]
    })
    expect({ failed, refusal, verdict }).toEqual({ failed: [], refusal: undefined, verdict: "proved" })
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
