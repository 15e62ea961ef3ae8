/** Compares the reader with Node on the body of a function of a server `s`. */
import { rulesOf } from "../../../../../check/models/proof/code/index.ts"
import { loadCode } from "../../../../../check/models/proof/concrete/index.ts"
import { and, eq, ite, le, not, number, smt, sum, symbol, word } from "../../../../../check/models/proof/logic/index.ts"
import { asSet, record, setOf, tuple } from "../../../../../check/models/proof/symbolic/index.ts"
import { solver } from "../solver.ts"
import { edited, newEvaluator } from "./edited.ts"

const real = {
  id: "s1",
  votedFor: "s2",
  currentTerm: 3,
  role: "leader",
  members: ["s1", "s2"],
  matchIndex: { s1: 1 },
  data: ["a", "b", "c"],
  log: { lastIncludedIndex: 4, lastIncludedTerm: 2, pages: [] }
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

/** The body takes the place of that of `Vouches`. */
export const withBody = (body, imports = "") =>
  edited("Vouch", "s.currentTerm === term\n", `${body}\nimport { ${imports} } from "./Server.ts"\n`)

export const formulaOf = (sources) => rulesOf(sources)(counting).Vouches(() => symbolic)

/** What the solver says to the reader's formula having the result of JavaScript, and to its having the other one. */
export const verdicts = async (body, imports) => {
  const { sources } = withBody(body, imports)
  const result = loadCode(sources.read, ["src/raft/Vouch.ts"]).Vouches(real)
  const formula = formulaOf(sources)
  const ask = async (claim) =>
    (await solver.ask(smt([[undefined, premises], [undefined, claim]]).text, { rlimit: 200_000 })).verdict
  return { same: await ask(result ? formula : not(formula)), other: await ask(result ? not(formula) : formula) }
}
