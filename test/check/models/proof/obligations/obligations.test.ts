// Goal: nothing is left out of the list of obligations, or assumed unproved. Method: edit the modules; no solver runs.
import { describe, expect, test } from "vitest"
import { Hints } from "../../../../../check/models/proof/obligations/Hints.ts"
import { listed, modulesOf, obligations, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import { worldActions } from "../../../../../check/models/proof/obligations/next.ts"
import { Untranslatable } from "../../../../../check/models/proof/tla/index.ts"
import { Actions } from "../../../../../src/raft/World.ts"
import { long } from "../../../../support/long.ts"
import { edited, read, withAction } from "../edited.ts"

const modules = modulesOf(edited())
const own = ["Logs", "Abstract", "Link", "Safety"]
const [World, Abstract, Link] = ["spec/World.tla", "spec/proof/Abstract.tla", "spec/proof/Link.tla"]
const about = (sources, topic, source = "spec") => [...obligations(sources, source, (each) => each === topic)]
const refusal = (sources, topic = "rule NewAction", source = "spec") => {
  try {
    about(sources, topic, source)
  } catch (error) {
    if (error instanceof Untranslatable) return error.message
    throw error
  }
}

describe("the actions of Next", () => {
  test("are those of the code, and one for each type of message", () => {
    const actions = worldActions(modules)
    const [receiving, others] = [true, false].map((has) => actions.filter(({ rule }) => Boolean(rule?.type) === has))
    expect(others.map(({ name }) => name)).toEqual(Actions.map(({ name }) => name))
    expect(others.filter(({ rule }) => !rule).map(({ ghost }) => ghost.operator)).toEqual(["BeginRead"])
    const handled = [...modules.text("Handle").matchAll(/"(\w+)"/g)].map((
      [, type]
    ) => [`Receive${type}`, "Handle", type])
    expect(receiving.map(({ name, rule }) => [name, rule.operator, rule.type])).toEqual(handled)
  })

  test("get the rule that they hand to Take, whatever their name", long, () => {
    const sources = edited([World, "Take(i, Apply(servers[i]))", "Take(i, Restart(servers[i]))"])
    const queries = (from, action) => about(from, `rule ${action}`).map((each) => queryOf(each))
    expect(queries(sources, "ApplyAction")).toEqual(queries(edited(), "RestartAction"))
    expect(queries(sources, "ApplyAction")).not.toEqual(queries(edited(), "ApplyAction"))
  })

  test.each([
    ["servers' = [servers EXCEPT ![i].currentTerm = 0] /\\ UNCHANGED <<messages, ghost>>", "must call Take"],
    ["messages' = {} /\\ UNCHANGED <<servers, ghost>>", "must call Take"],
    ["UNCHANGED <<servers, messages>>", "must call Take"],
    ["Take(i, Apply(servers[i])) \\/ servers' = servers", "must call Take"],
    ["~ Take(i, Apply(servers[i]))", "must call Take"],
    ["\\E j \\in Server : Take(j, Apply(servers[i]))", "must have the form Take"],
    ["\\E j \\in Server : Take(i, Apply(servers[j]))", "must have the form Take"],
    ["Take(i, Apply([servers[i] EXCEPT !.currentTerm = 0]))", "must have the form Take"],
    ["LET Apply(s) == {} IN Take(i, Apply(servers[i]))", "must have the form Take"],
    ["Take(i, ClientRequest(servers[i], <<>>))", "values must range over Batches"],
    ["\\E m \\in messages : Take(i, Handle(servers[i], m))", "m must range over"],
    [`\\E m \\in Matching(Root.forged, [dest |-> i, type |-> "T"]) : Take(i, Handle(servers[i], m))`, "m must range"],
    [`\\E m \\in Matching(messages, [dest |-> Nil, type |-> "T"]) : Take(i, Handle(servers[i], m))`, "m must range"]
  ])("are refused: %s", (body, reason) => {
    expect(() => worldActions(modulesOf(withAction(body)))).toThrow(new RegExp(`^spec/World.tla:\\d+: .*${reason}`))
  })

  test("are refused if a parameter has no known type, or the code has no such rule", () => {
    expect(refusal(withAction("Take(i, Odd(servers[i], 1))", "Odd(s, x) == {}"))).toContain("parameter x of Odd")
    const sources = withAction("Take(i, Odd(servers[i]))", "Odd(s) == Apply(s)")
    expect(about(sources, "rule NewAction")).not.toEqual([])
    expect(refusal(sources, "rule NewAction", "code")).toContain("exports no rule Odd")
  })
})

test.each([
  ["text of Take", World, "![i] = s]", "![i] = Root.servers[i]]"],
  ["text of Init", World, "messages = Root.messages", "messages = Root.others"],
  ["text of Batches", World, "n \\in 1 .. Together", "n \\in 0 .. Together"],
  ["text of Matching", "spec/Memo.tla", "r[name] = fields[name]", "TRUE"],
  ["OneVoet is not defined", Abstract, "/\\ OneVote(A) /\\", "/\\ OneVoet(A) /\\"],
  ["each conjunct of Invariant", Abstract, "/\\ OneVote(A) /\\", "/\\ OneVote(Start) /\\"],
  ["AbstractNext(A, B) must have the form", Abstract, "B = Follows(A, v, t)", "B = Follows(Start, v, t)"],
  ["lacks the guard MayVote", Link, "/\\ votes => MayVote(A2, v, c, b)", "/\\ TRUE"],
  ["lacks the guard MayWin", Link, "/\\ wins => MayWin(A3,", "/\\ wins => MayWin(A,"],
  ["not the result of an action", Link, "THEN Follows(A, v, t)", "THEN [A EXCEPT !.term[v] = t]"],
  ["only the server s.id", Link, "Learns(A9, v, e)", "Learns(A9, c, e)"],
  ["a skipped action must keep", Link, "holders) ELSE A8", "holders) ELSE Start"],
  ["a fact before KnownAgree", "spec/proof/Abstract.hints", "KnownIsLed(t, a)", "KnownAgree(t, u, a, b)"],
  ["must range over Nat or Logs", "spec/proof/Abstract.hints", "induction LeadersAreComplete", "induction TermsRise"],
  ["a hint has the form", "spec/proof/Abstract.hints", "witness Wins", "assume Wins"]
])("an edit is refused with: %s", (reason, ...edit) => {
  expect(refusal(edited(edit))).toContain(reason)
})

test("a property that is not about any one or two servers is refused", () => {
  const from = "\\A a, b \\in ghost.leaders : a.term = b.term => a.leader = b.leader"
  const sources = edited(["spec/Properties.tla", from, "~ Pairwise(LAMBDA s, t : s.id # t.id, servers)"])
  expect(refusal(sources, "property ElectionSafety")).toContain("servers is unknown")
})

test("a slice cannot give a lemma itself or a later lemma", long, () => {
  const sources = edited([
    "spec/proof/Abstract.hints",
    "slice lemma TermsRise:",
    "slice lemma TermsRise: KnownAgree TermsRise"
  ])
  expect(queryOf(about(sources, "lemma TermsRise")[0])).toBe(queryOf(about(edited(), "lemma TermsRise")[0]))
})

test("each definition is used, so no axiom, lemma or part of the invariant is missing from its list", () => {
  const names = own.flatMap((module) => modules.namesIn(`spec/proof/${module}.tla`))
  const lists = ["OrderAxioms", "IndexAxioms", "AbstractNext", "Invariant", "Consequences", "IndexLemmas", "Safety"]
  const statements = ["IsNewCluster", "Linked", "Simulated", "Explained", "LeadersSpeakTruly", "FactsGrow"]
  const used = new Set([...lists, ...statements, "Start", "Joined", "Replicates", "AnyBatches"])
  for (const name of used) for (const word of modules.text(name).split(" ")) if (names.includes(word)) used.add(word)
  expect(names.filter((name) => !used.has(name))).toEqual([])
})

test(
  "each fact that is not an axiom has its obligation, and each slice is used and names only available facts",
  long,
  () => {
    const all = [...obligations(edited(), "spec")]
    const names = all.map(({ name }) => name)
    expect(new Set(names).size).toBe(names.length)
    const { facts } = all.find(({ group }) => group === "property")
    const unproved = [...facts.keys()].filter((fact) =>
      !["lemma", "link", "start"].some((group) => names.includes(`${group} ${fact}`))
    )
    expect(unproved).toEqual([...listed(modules, "OrderAxioms"), ...listed(modules, "IndexAxioms")])

    const hinted = [...own, "Tails"]
    const hints = new Hints(Object.fromEntries(hinted.map((module) => [module, read(`spec/proof/${module}.hints`)])))
    const used = new Set(names.flatMap((name) => hints.slicesFor(name)))
    expect(hints.all.filter((hint) => hint.kind === "slice" && !used.has(hint))).toEqual([])
    const named = hints.all.flatMap((hint) =>
      ["slice", "set"].includes(hint.kind) ? hints.factsIn(hint) : hint.kind === "witness" ? [] : hint.subject
    )
    expect(named.filter((name) => !facts.has(name))).toEqual([])
  }
)
