/** The checks that the reader makes before it evaluates anything, and a run of the real rules on frozen values. */
import { describe, expect, it } from "vitest"
import { rulesOf, trustedFunctions } from "../../../../../check/models/proof/code/index.ts"
import { Untranslatable } from "../../../../../check/models/proof/tla/index.ts"
import { fuzz } from "../../../../../check/runs/fuzz/Fuzz.ts"
import * as core from "../../../../../src/raft/index.ts"
import * as vouch from "../../../../../src/raft/Vouch.ts"
import { edited, refusalOf, unchanged } from "./edited.ts"

const raft = { ...core, ...vouch }

const topLevel = (code) => ["Commit", "export const Apply", `${code}\nexport const Apply`]
const inTimeout = (code) => ["Election", "  if (!s.settings.preVote)", `${code}\n  if (!s.settings.preVote)`]
const inExtend = (code) => ["Replication", "  for (const j of pipelined) {", `${code}\n  for (const j of pipelined) {`]

const refused = [
  ["a top-level statement", topLevel("Object.freeze({})"), "may contain only imports"],
  ["a top-level let", topLevel("let calls = 0"), "may contain only imports"],
  ["a generator", topLevel("function* f() {}"), "may contain only imports"],
  ["an enum", topLevel("enum E { a }"), "may contain only imports"],
  ["an export under another name", topLevel("export { KnowsCommitted as Other }"), "export each value where"],
  ["an import of a package", topLevel(`import { f } from "effect"`), "only from src/raft"],
  ["an import of a missing file", topLevel(`import { f } from "./Missing.ts"`), "cannot be read"],
  ["a default import", topLevel(`import f from "./Server.ts"`), "default import"],
  ["a syntax error", topLevel("const = 1"), "Unexpected token"],
  ["a top-level Math", topLevel("const Math = 1"), "hides the global Math"],
  [
    "an initializer that changes a constant",
    topLevel(`import { NoPartial } from "./Server.ts"\nconst x = NoPartial.data.push("a")`),
    "has not created"
  ],
  ["a local undefined", inTimeout("const undefined = Campaign(s)"), "hides the global undefined"],
  ["var", inTimeout("var x = 1"), "var is not supported"],
  ["an unknown global", inTimeout("const x = Date"), "Date is not a constant"],
  ["a random number", inTimeout("const x = Math.random()"), "random is not known"],
  ["an assignment to a field", inTimeout("s.currentTerm = 0"), "has not created"],
  ["an assignment in an unused initializer", inTimeout("const x = (s.currentTerm = 0)"), "has not created"],
  ["an increment of a field", inTimeout("const x = s.log.lastIncludedIndex++"), "has not created"],
  ["an assignment to a parameter", inTimeout("s = StepDown(s)"), "only a local `let`"],
  ["an assignment by a pattern", inTimeout(";[s.currentTerm] = [0]"), "only a local `let`"],
  ["a loop that assigns a field", inTimeout("for (s.votedFor of s.members) {}"), "form of loop"],
  ["delete", inTimeout("const x = delete s.matchIndex[s.id]"), "delete changes"],
  ["a push through an alias", inTimeout("const x = s.votesGranted\nx.push(s.id)"), "has not created"],
  ["a push into a shallow copy", inTimeout("const x = { ...s }\nx.members.push(s.id)"), "has not created"],
  ["a push to the result of a call", inTimeout("const x = Voters(InForce(s))\nx.push(s.id)"), "has not created"],
  ["a push in an unused initializer", inExtend("const x = sends.push(Probe(l, s.id))"), "statement of its own"],
  ["an increment in an unused initializer", inTimeout("let k = 0\nconst x = k++"), "statement of its own"],
  ["a push in a callback", inExtend("const x = pipelined.map((j) => { sends.push(j) })"), "has not created"],
  ["a push after an alias was made", inTimeout("const x = []\nconst y = x\nx.push(1)"), "in use already"],
  ["a table that its loop reads", ["Replication", "= sent.nextIndex", "= nextIndex[s.id]"], "in use already"],
  ["sort in place", inTimeout("const x = s.members.sort()"), "sort changes"],
  ["reverse in place", inTimeout("const x = s.members.reverse()"), "reverse is not known"],
  ["Object.assign", inTimeout("const x = Object.assign(s, { currentTerm: 0 })"), "assign is not known"],
  ["Object under another name", inTimeout("const x = Object"), "used as a value"],
  ["a method that is called by its text", inTimeout(`const x = s.members["push"](s.id)`), "only a named function"],
  ["a method as a value", inTimeout("const x = s.members.push"), "may not be read"],
  ["a receiver for a callback", inTimeout("const x = s.members.map(Eligible, s)"), "only one argument"],
  ["a closure over a let", inTimeout("let k = 0\nconst f = () => k\nk++"), "uses already"],
  ["a closure over a later declaration", inTimeout("const f = () => Peers\nconst Peers = 1"), "before its declaration"],
  ["this", inTimeout("function f() { return this }"), "this expression"],
  ["a parameter named this", inTimeout("function f(this: Server, a) { return a }"), "function declaration"],
  ["a function with its own name", inTimeout("const f = function Peers() { return Peers }"), "function expression"],
  ["a function that is declared twice", inTimeout("function f() {}\nconst x = f\nfunction f() {}"), "before its"],
  ["an assignment by an inner function", inTimeout("let k = 0\nconst f = () => { k++ }"), "only a local `let`"],
  ["a method in a pattern", inTimeout("const { push: add } = s.members"), "only plain fields"],
  ["a change in a default value", inTimeout("const { a = s.currentTerm++ } = s"), "has not created"],
  ["a getter", inTimeout("const x = { get term() { return 1 } }"), "only plain fields"],
  ["a prototype", inTimeout("const x = { __proto__: s }"), "only plain fields"],
  ["an async function", ["Commit", "Apply = (s", "Apply = async (s"], "async"],
  ["a rest parameter", ["Commit", "Apply = (s: Server", "Apply = (s: Server, ...more"], "rest parameter"],
  ["try", inTimeout("try { return Campaign(s) } finally {}"), "try statement"],
  [
    "a change in place in a trusted function",
    ["Server", "  const cut =", "  log.pages.push([])\n  const cut ="],
    "has not created"
  ],
  ["a change in place below a trusted function", [
    "Pages",
    "  const changed = pages.slice(0, whole)",
    "  const changed = pages\n  changed.push([])"
  ], "has not created"]
]

describe("the static checks", () => {
  it("accept src/raft", () => {
    expect(rulesOf(unchanged)).toBeTypeOf("function")
  })

  it.each(refused)("refuse %s, with its file and line", (_, edit, reason) => {
    const { file, lines, sources } = edited(...edit)
    const error = refusalOf(() => rulesOf(sources))
    expect(error).toBeInstanceOf(Untranslatable)
    expect(error).toMatchObject({ file, reason: expect.stringContaining(reason) })
    expect(lines).toContain(error.line)
  })

  it("refuse recursion", () => {
    expect(() => rulesOf(edited(...inTimeout("const x = Timeout(s)")).sources)).toThrow("Election.Timeout is recursive")
  })
})

describe("the digest of a trusted function", () => {
  it.each(trustedFunctions)("changes with the text of $name", ({ module, name }) => {
    const { sources } = edited(module, `const ${name} = (`, `const ${name} = (first, `)
    expect(() => rulesOf(sources)).toThrow(`: ${name} is taken on trust`)
  })

  it.each([
    ["a constant of another module", "Pages", "pageLength = 128", "pageLength = 0"],
    ["a function that is also read", "Server", "record[j] = value", "record[j] = 0"],
    ["an import under a false name", "Membership", "lastIndex, Members,", "lastIndex, Voters as Members,"]
  ])("changes with %s that it uses", (_, ...edit) => {
    expect(() => rulesOf(edited(...edit).sources)).toThrow("is taken on trust")
  })

  it("ignores comments, layout and types", () => {
    const { sources } = edited("Server", "compact = (log: Log, k: Index)", "compact = (\n/* a */ log: any, k: number)")
    expect(rulesOf(sources)).toBeTypeOf("function")
  })
})

const frozen = (value) => {
  if (typeof value === "object" && value !== null) Object.values(Object.freeze(value)).forEach(frozen)
  return value
}

it("every rule runs on deeply frozen servers and messages", async () => {
  const calls = {
    Timeout: () => [],
    LeaderContactLost: () => [],
    CheckQuorum: () => [],
    Apply: () => [],
    Restart: () => [],
    FinishChange: () => [],
    ReadIndex: () => [],
    ClientRequest: () => [["b", "a"]],
    HeartbeatTimeout: (s) => [s.round + 1],
    TakeSnapshot: (s) => [s.lastApplied, ["b", "a"]],
    ChangeMembers: () => [["s3", "s1", "s3"], ["s5", "s4"], { s1: "here" }],
    TransferLeadership: (s) => [raft.Peers(s)[0]],
    Confirmed: (s) => [{ leader: s.id, term: s.currentTerm, index: 0, round: 0 }],
    ConfirmedBy: (s) => [{ leader: s.id, term: s.currentTerm, index: 0, round: 0 }, ["s3", "s2", "s1"]],
    Vouches: (s) => [s.currentTerm]
  }
  const taken = new Set()
  const runs = []
  await fuzz({ servers: 5, runs: 6, seed: 2, shrink: false, onRun: (run) => runs.push(run) })
  for (const run of runs) {
    for (const { before, consumed } of run.taken) {
      const s = frozen(structuredClone(before))
      const m = frozen(structuredClone(run.sent[consumed]))
      for (const [rule, args] of Object.entries(calls)) if (raft[rule](s, ...frozen(args(s)))) taken.add(rule)
      if (m !== undefined && raft.Handle(s, m) !== undefined) taken.add(m.type)
    }
  }
  const messageTypes = 9
  expect([...taken]).toEqual(expect.arrayContaining(Object.keys(calls)))
  expect(taken.size).toBe(Object.keys(calls).length + messageTypes)
})
