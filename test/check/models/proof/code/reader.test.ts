/** Edits of src/raft that pass the static checks, and that the reader refuses when it evaluates them. */
import { describe, expect, it } from "vitest"
import { rulesOf } from "../../../../../check/models/proof/code/index.ts"
import { symbol, TRUE } from "../../../../../check/models/proof/logic/index.ts"
import { anyMessage, anyServer } from "../../../../../check/models/proof/obligations/index.ts"
import { isEither, isFunction, isRecord, isSet } from "../../../../../check/models/proof/symbolic/index.ts"
import { parseExpression, Untranslatable } from "../../../../../check/models/proof/tla/index.ts"
import { edited, newEvaluator, refusalOf, unchanged } from "./edited.ts"

/** Evaluates all parts of a value. */
const force = (value) => {
  if (isRecord(value)) { for (const field of Object.values(value.fields)) force(field()) }
  else if (isSet(value)) value.all(force)
  else if (isEither(value)) [value.a, value.b].forEach(force)
  else if (isFunction(value)) value.domain[0].all((key) => force(value.at(key)))
  return TRUE
}

const evaluator = newEvaluator()

/** `call` is a call of a rule, or the type of a message to handle. */
const evaluate = (sources, call) =>
  force(evaluator.value(parseExpression(/\(/.test(call) ? call : "Handle(s, m)"), {
    ...rulesOf(sources)(evaluator),
    s: () => anyServer("s"),
    m: () => anyMessage(call),
    g: () => symbol("anyGroup", [], "Group")
  }))

const idle = "{ server: s, sends: [], resetElectionTimer: false }"
const lostContact =
  "  s.leaderContact ? { server: { ...s, leaderContact: false }, sends: [], resetElectionTimer: false } : undefined"
const body = (code) => ["LeaderContactLost(s)", "Election", lostContact, `{\n${code}\n}`]
const test = (code) => body(`return (${code}) ? ${idle} : undefined`)
const server = (fields) => body(`return { server: { ...s, ${fields} }, sends: [], resetElectionTimer: false }`)
const loop = (code) =>
  body(`const t = { ...s.nextIndex }\nconst ids = []\nfor (const j of s.members) { ${code} }
  return { server: { ...s, nextIndex: t, votesGranted: ids }, sends: [], resetElectionTimer: false }`)
const count = (code) => body(`let k = 0\nwhile (${code}) k++\nreturn k > 0 ? ${idle} : undefined`)

const refused = [
  ["a counting for loop", body("for (let k = 0; k < 1; k++) return Campaign(s)\nreturn undefined"), "for statement"],
  ["a vote as a condition", test("!s.votedFor"), "a boolean is expected"],
  ["loose equality", test("s.currentTerm == 0"), "only with null"],
  ["a fraction", test("s.currentTerm > 0.5"), "literal 0.5"],
  ["an order of strings", test(`s.role < "leader"`), "a number is expected"],
  ["a lease without its default", test("s.settings.lease >= 0"), "may be absent"],
  ["a lease with another default", test("(s.settings.lease ?? 1) > 0"), "may be absent"],
  ["the index of a callback", test("s.members.every((j, n) => n > 0)"), "one parameter"],
  ["a default parameter of a callback", test("s.members.every((j, n = 0) => n === 0)"), "one parameter"],
  ["spread arguments", test("Math.max(...[1, 2]) > 1"), "spread arguments"],
  ["the first of a list of servers", test("s.members[0] === s.id"), "no known order"],
  ["a part of a list of servers", test("IsQuorum(s, s.members.slice(1))"), "order of the list"],
  ["another way to count", test("s.votesGranted.length > 1"), "way to count"],
  ["a map that repeats a server", test("IsQuorum(s, s.members.map((j) => s.id))"), "duplicate"],
  ["the pages of a log", test("s.log.pages.length === 0"), "only trusted code may read pages"],
  ["the specification's entries", test("s.log.entries.length === 0"), "only trusted code may read entries"],
  ["a snapshot's short form", test("s.snapshot.configuration.voters.length === 1"), "may read configuration"],
  ["a condition on places", test("InForce(s).places === undefined"), "may not depend on places"],
  [
    "a spread of a step that may be undefined",
    body("const { sends } = { ...Timeout(s) }\nreturn { server: s, sends }"),
    "no field sends"
  ],
  ["undefined in a field", server("votesGranted: undefined"), "may be undefined"],
  ["null in a sum", test("(s.handedOver ? 1 : null) + 1 > 0"), "a number is expected"],
  ["half of the servers", test("2 * s.votesGranted.length >= s.members.length"), "way to count"],
  ["a server without its settings", body("const { settings, ...server } = s\nreturn Campaign(server)"), "leave out"],
  [
    "a pattern with the pages of a log",
    body("const { pages } = s.log\nreturn pages ? undefined : Campaign(s)"),
    "only trusted code"
  ],
  ["the text of a text", test(`JSON.stringify({ term: 1, type: "noop", value: "" }.value) === ""`), "not its text"],
  ["a snapshot's members in a server", server("...s.snapshot"), "two objects"],
  [
    "pages beside entries",
    server("log: { lastIncludedIndex: 0, lastIncludedTerm: 0, pages: [], ...s.partial }"),
    "may set pages"
  ],
  ["a field of another type of message", [
    "RequestVoteRequest",
    "Election",
    "m.term === s.currentTerm\n  // Fig2.RV2",
    "m.leaderCommit === s.currentTerm\n  // Fig2.RV2"
  ], "has no field leaderCommit"],
  ["other settings", server("settings: { ...s.settings, preVote: true }"), "may set settings"],
  ["a log with another base", server("log: { ...s.log, lastIncludedIndex: 0 }"), "may change a log"],
  ["a log with entries", server("log: { lastIncludedIndex: 0, lastIncludedTerm: 0, entries: [] }"), "has pages"],
  ["a snapshot over a snapshot", server("snapshot: { ...s.snapshot, ...s.snapshot }"), "cannot replace"],
  ["a named row", server("matchIndex: { ...s.matchIndex, s1: 9 }"), "only computed rows"],
  ["a table over a table", server("matchIndex: { ...s.matchIndex, ...s.nextIndex }"), "only computed rows"],
  ["a loop that sets another row", loop("t[s.id] = 1"), "may only set row j"],
  ["a loop that adds to a row", loop("t[j] += 1"), "may only set row j"],
  ["a loop that hides its variable", loop("const j = s.id; t[j] = 1"), "hides another variable"],
  ["a loop that returns", loop("return undefined"), "may only set row j"],
  ["a loop that pushes a server twice", loop("ids.push(s.id)"), "duplicate"],
  ["a loop without a bound", count("k >= 0"), "begin with a bound"],
  ["a loop whose bound moves later", count("k < (k < 5 ? 9 : k + 1)"), "begin with a bound"],
  ["a loop whose bound has an alternative", count("k < 5 || s.handedOver"), "begin with a bound"],
  ["voters with duplicates", [
    "ChangeMembers(s, g, g)",
    "Membership",
    "const next = sorted(voters)\n  if (next.length === 0)",
    "const next = voters\n  if (next.length === 0)"
  ], "must go through `sorted`"],
  [
    "a round with another default",
    ["AppendEntriesResponse", "Replication", "round = 0): Server", "round = 1): Server"],
    "may be absent"
  ],
  [
    "a flag compared with false",
    ["RequestVoteRequest", "Election", "m.transfer !== true", "m.transfer === false"],
    "may be absent"
  ],
  [
    "a restart with other settings",
    ["Restart(s)", "Raft", "s.settings)", "{ ...s.settings, preVote: true })"],
    "must keep its settings"
  ]
]

describe("the reader", () => {
  it("reads the rules that the edits below change", () => {
    for (const call of new Set(refused.map(([, [call]]) => call))) expect(evaluate(unchanged, call)).toBe(TRUE)
  })

  it.each(refused)("refuses %s, with its file and line", (_, [call, ...edit], reason) => {
    const { file, lines, sources } = edited(...edit)
    const error = refusalOf(() => evaluate(sources, call))
    expect(error).toBeInstanceOf(Untranslatable)
    expect(error).toMatchObject({ file, reason: expect.stringContaining(reason) })
    expect(lines).toContain(error.line)
  })
})
