// Goal: each trusted function agrees with its TLA+ counterpart, and a bug in any of them is found.
import { expect, it } from "vitest"
import { trustedFunctions as trusted } from "../../../../../check/models/proof/code/index.ts"
import { checkTwins } from "../../../../../check/models/proof/concrete/index.ts"
import { twins } from "../../../../../check/models/proof/concrete/twins.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"

const mismatches = (edits, tested = trusted, seed = 0) => {
  const texts = mutate("of this test", edits, source)
  return checkTwins({ read: (path) => texts.get(path) ?? source(path) }, { trusted: tested, seed })
    .filter(({ mismatch }) => mismatch !== undefined)
}

const seeds = Array.from({ length: process.env.LOCKSTEP_SWEEP ? 10 : 1 }, (_, n) => n)

it.each(seeds)("the trusted functions agree, seed %i", (seed) => {
  const results = checkTwins({ read: source }, { trusted, seed })
  expect(results.map(({ name }) => name).toSorted()).toEqual(Object.keys(twins).toSorted())
  expect(results.filter(({ cases, mismatch }) => mismatch !== undefined || cases < 150)).toEqual([])
})

it("refuses a trusted function without a test", () => {
  expect(() => mismatches([], [...trusted, { name: "termAt", twin: "termAt" }]))
    .toThrow("termAt is trusted, but has no test")
})

it("refuses code that does not load", () => {
  const edit = { file: "src/raft/Pages.ts", from: "const pageLength = 128", to: "const pageLength = unknown" }
  expect(() => mismatches([edit])).toThrow("not tested: loading src/raft failed: unknown is not defined")
})

it("shows the input on which mutant S07, in the code alone, differs", () => {
  const [found, ...others] = mismatches(mutants.find(({ id }) => id === "S07").edits)
  expect(others).toEqual([])
  expect(found.mismatch.split("\n")).toEqual([
    expect.stringMatching(/^compact\(log, k\) differs .*: result.lastIncludedTerm is \d+, expected \d+$/),
    expect.stringMatching(/^ {2}log = \[lastIncludedIndex \|-> \d+, /),
    expect.stringMatching(/^ {2}k = \d+$/)
  ])
})

it.each([
  ["F01", "Replicate"],
  ["F04", "batchEnd"],
  ["M02", "Meet"],
  ["M02b", "Meet"],
  ["M02c", "Meet"]
])("finds mutant %s, in the code alone, in %s", (id, name) => {
  const { edits, given } = mutants.find((mutant) => mutant.id === id)
  expect(mismatches([...given?.code ?? [], ...edits]).map((result) => result.name)).toEqual([name])
})

/** The function that shows the bug, the module, and the replacement. The first four need logs of several pages. */
const bugs = [
  ["lastIndex", "Pages", "(pageOf(base + 1) + length - 1) * pageLength", "(pageOf(base) + length - 1) * pageLength"],
  ["entryAt", "Pages", "pages[pageOf(k) - pageOf(base + 1)]", "pages[Math.min(1, pageOf(k) - pageOf(base + 1))]"],
  ["replaceAfter", "Pages", "const before = pageBase(base, k + 1)", "const before = pageBase(base, k)"],
  ["replaceAfter", "Pages", "end = (pageOf(before + at + 1) + 1) * pageLength - before", "end = at + pageLength"],
  ["replaceAfter", "Pages", "pages.slice(0, whole)", "pages.splice(0, whole)"],
  ["replaceAfter", "Server", "last < 0 ? configurationIndex(log, k)", "last < 0 ? log.configurationIndex ?? 0"],
  ["replaceAfter", "Server", "entries.findLastIndex(", "entries.findIndex("],
  ["compact", "Server", "}, log.configurationIndex ?? 0)", "}, 0)"],
  ["entriesFrom", "Server", "k <= to; k++) entries.push", "k <= Math.min(to, from + 199); k++) entries.push"],
  ["sizeOf", "Server", "k <= to; k++) size", "k < to; k++) size"],
  ["configurationIndex", "Server", "let n = k\n", "let n = Math.max(k - 1, log.lastIncludedIndex)\n"],
  ["Voters", "Server", "[...new Set(groups.flat())].sort()", "groups.flat().sort()"],
  ["Meet", "Server", "s.role === \"leader\" ? table : {}", "table"],
  ["InitServer", "Server", "matchIndex: forAll(members, 0)", "matchIndex: forAll(members, 1)"],
  ["Configuration", "Server", ": { voters, learners, places }", ": { voters, learners: [], places }"],
  ["configurationOf", "Server", "configuration ?? Configuration([members], [])", "Configuration([members], [])"],
  ["configurationIn", "Server", "  return known\n", "  return { ...known, voters: known.voters.slice(-1) }\n"],
  ["namedBy", "Server", "voters.length === 1 && learners.length === 0 &&", "voters.length === 1 &&"],
  ["batchEnd", "Replication", ") <= s.settings.maxBatchBytes", ") < s.settings.maxBatchBytes"],
  ["Replicate", "Replication", "while (next <= last)", "while (next < last)"],
  ["InstallSnapshot", "Message", "done: end === s.snapshot.data.length", "done: end >= s.snapshot.data.length - 1"],
  ["sorted", "Membership", "[...new Set(ids)].sort()", "[...ids].sort()"],
  ["same", "Membership", "a.join() === b.join()", "a.length === b.length"],
  ["placed", "Membership", "return { ...configuration, places", "return { ...configuration, learners: known, places"]
]

it("has a bug for each trusted function", () => {
  expect(new Set(bugs.map(([name]) => name))).toEqual(new Set(trusted.map(({ name }) => name)))
})

it.each(bugs.map((bug, n) => [n + 1, ...bug]))("finds bug %i, in %s", (_, name, module, from, to) => {
  const tested = trusted.filter((entry) => entry.name === name)
  const found = mismatches([{ file: `src/raft/${module}.ts`, from, to }], tested)
  expect(found.map(({ mismatch }) => mismatch)).toEqual([expect.stringContaining("differs from its TLA+ counterpart")])
})
