// Goal: no proof rests on a difference between a trusted function and its TLA+ counterpart.
// Method: conditions that the proof shows of every server are run in JavaScript, where they must not be false.
import { describe, expect, it } from "vitest"
import { digestOf } from "../../../../../check/models/proof/code/digest.ts"
import { rulesOf } from "../../../../../check/models/proof/code/index.ts"
import { parse } from "../../../../../check/models/proof/code/syntax.ts"
import { loadCode } from "../../../../../check/models/proof/concrete/index.ts"
import { not, smt } from "../../../../../check/models/proof/logic/index.ts"
import { anyServer } from "../../../../../check/models/proof/obligations/index.ts"
import { figure2, InitServer } from "../../../../../src/raft/index.ts"
import { edited } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"
import { newEvaluator } from "./edited.ts"

const evaluator = newEvaluator()

/** The sources in which `KnowsCommitted(s)` has this body. */
const withBody = (body: string) =>
  edited([
    "src/raft/Commit.ts",
    "termAt(s.log, s.commitIndex) === s.currentTerm\n",
    `${body}\nimport { compact, configurationIndex, entriesFrom, lastIndex, Meet, replaceAfter } from "./Server.ts"\n`
  ])

const formulaOf = (body: string) => rulesOf(withBody(body))(evaluator).KnowsCommitted(() => anyServer("s"))

/** A follower with a snapshot, and with rows from a time in which it led. */
const follower = {
  ...InitServer("s1", ["s1", "s2"], figure2),
  log: { lastIncludedIndex: 4, lastIncludedTerm: 1, pages: [] },
  matchIndex: { s1: 4, s2: 4 }
}

const noop = `{ term: 1, type: "noop", value: "" }`

const theorems = [
  ["Meet resets a follower's rows", `s.role === "leader" || (Meet(s).matchIndex[s.id] ?? 0) === 0`],
  [
    "Meet gives a leader its missing rows",
    `{ const l = Meet({ ...s, role: "leader", nextIndex: {} }); return l.members.every((j) => l.nextIndex[j] === 1) }`
  ],
  ["no configuration precedes the snapshot", "configurationIndex(s.log, 0) >= s.log.lastIncludedIndex"],
  ["a log is not cut past its end", "lastIndex(replaceAfter(s.log, lastIndex(s.log) + 2, [])) === lastIndex(s.log)"],
  [
    "a log is not cut before its start",
    `lastIndex(replaceAfter(s.log, s.log.lastIncludedIndex - 200, [${noop}])) === s.log.lastIncludedIndex + 1`
  ],
  [
    "compaction adds no configuration",
    `{
    const log = replaceAfter({ lastIncludedIndex: 0 - 2, lastIncludedTerm: 0, pages: [] }, 0 - 2, [${noop}, ${noop}])
    return configurationIndex(compact(log, 0 - 1), 0) === 0 - 1
  }`
  ]
]

describe.skipIf(!solver)(`what the proof knows of a trusted function is true${withoutSolver}`, () => {
  it.each(theorems)("%s", async (_, body) => {
    const { verdict } = await solver.ask(smt([[undefined, not(formulaOf(body))]]).text, { rlimit: 500_000 })
    expect(verdict).toBe("unsat")
    expect(loadCode(withBody(body).read, ["src/raft/Commit.ts"]).KnowsCommitted(follower)).toBe(true)
  })
})

it("a new leader that relies on Meet to reset its rows counts no acknowledgement of an earlier term", () => {
  const { read } = edited(
    ["src/raft/Election.ts", "  NoPartial,\n  Peers,", "  Meet,\n  NoPartial,\n  Peers,"],
    ["src/raft/Election.ts", "  matchIndex: forAll(s.members, 0),\n", ""],
    ["src/raft/Election.ts", "{ ...forAll(s.members, 0), [s.id]", "{ ...Meet(s).matchIndex, [s.id]"]
  )
  const { server } = loadCode(read, ["src/raft/Election.ts"]).BecomeLeader({ ...follower, role: "candidate" })
  expect(server.matchIndex).toEqual({ s1: 5, s2: 0 })
})

it.each([
  ["lastIndex(s.log, true) > 0", "lastIndex has more arguments than it was tested with"],
  ["lastIndex(replaceAfter(s.log, 0, [], true)) > 0", "replaceAfter has more arguments than it was tested with"],
  ["lastIndex(replaceAfter(s.log, 0)) > 0", "an argument of replaceAfter is missing"],
  ["lastIndex(replaceAfter(s.log, 0, s.snapshot.data)) > 0", "a sequence of entries is expected"],
  ["entriesFrom(s.log, true, 1).length > 0", "a number is expected"],
  ["lastIndex(s.partial) > 0", "a log is expected"],
  ["lastIndex({ lastIncludedIndex: s.nextIndex[s.id], lastIncludedTerm: 0, pages: [] }) > 0", "a log is expected"],
  ["Meet({ ...s, log: s.partial }).round > 0", "a server with a log is expected"]
])("refuses the call in %s", (body, reason) => {
  expect(() => formulaOf(body)).toThrow(new RegExp(`^src/raft/Commit.ts:\\d+: ${reason}`))
})

it("a digest tells null from a number that JSON writes as null", () => {
  expect(digestOf(parse("a.ts", "const a = null"))).not.toBe(digestOf(parse("b.ts", "const a = 1e999")))
})
