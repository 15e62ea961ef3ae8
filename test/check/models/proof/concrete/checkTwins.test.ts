// Goal: each trusted function agrees with its TLA+ counterpart, and a bug in any of them is found.
import { expect, it } from "vitest"
import { helpers as trusted } from "../../../../../check/models/proof/code/index.ts"
import { checkTwins } from "../../../../../check/models/proof/concrete/index.ts"
import { twins } from "../../../../../check/models/proof/concrete/twins.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"
import { long } from "../../../../support/long.ts"

const mismatches = (edits, tested = trusted, seed = 0) => {
  const texts = mutate("of this test", edits, source)
  return checkTwins({ read: (path) => texts.get(path) ?? source(path) }, { trusted: tested, seed })
    .filter(({ mismatch }) => mismatch !== undefined)
}

const seeds = Array.from({ length: process.env.LOCKSTEP_SWEEP ? 10 : 1 }, (_, n) => n)

it.each(seeds)("the trusted functions agree, seed %i", long, (seed) => {
  const results = checkTwins({ read: source }, { trusted, seed })
  expect(results.map(({ name }) => name).toSorted()).toEqual(Object.keys(twins).toSorted())
  expect(results.filter(({ cases, mismatch }) => mismatch !== undefined || cases < 150)).toEqual([])
})

it("refuses a trusted function without a test", () => {
  expect(() => mismatches([], [...trusted, { ...trusted[1], name: "termAt" }]))
    .toThrow("termAt is trusted, but has no test")
})

it("tests the trusted function, and not a constant of the same name in another module", () => {
  const edits = [
    { file: "src/raft/Server.ts", from: "k <= to; k++) size", to: "k < to; k++) size" },
    {
      file: "src/raft/Membership.ts",
      from: "const sorted =",
      to: `import { entriesFrom, Size } from "./Server.ts"
const sizeOf = (log, from, to) => entriesFrom(log, from, to).reduce((sum, entry) => sum + Size(entry), 0)
const sorted =`
    }
  ]
  expect(mismatches(edits).map(({ name }) => name)).toEqual(["sizeOf"])
})

it("refuses code that does not load", () => {
  const edit = { file: "src/raft/Pages.ts", from: "const pageLength = 128", to: "const pageLength = unknown" }
  expect(() => mismatches([edit])).toThrow("not tested: loading src/raft failed: unknown is not defined")
})

it("shows the input on which mutant S07, in the code alone, differs", () => {
  const [found, ...others] = mismatches(mutants.find(({ id }) => id === "S07").edits)
  expect(others).toEqual([])
  expect(found.mismatch.split("\n")).toEqual([
    expect.stringMatching(/^compact\(log, k\) differs .*: the function returns, where its counterpart has no value$/),
    expect.stringMatching(/^ {2}log = \[lastIncludedIndex \|-> -?\d+, /),
    expect.stringMatching(/^ {2}k = -?\d+$/)
  ])
})

it("shows the part of a result that differs", () => {
  const edit = { file: "src/raft/Server.ts", from: "lastIncludedTerm: termAt(log, k),", to: "lastIncludedTerm: 9," }
  expect(mismatches([edit])[0].mismatch).toContain("result.lastIncludedTerm is 9, expected 1")
})

it.each([
  ["F01", "Replicate"],
  ["F04", "batchEnd"],
  ["F05", "Replicate"],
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
  ["replaceAfter", "Server", "last < 0 ? configurationIndex(log, cut)", "last < 0 ? log.configurationIndex ?? 0"],
  ["replaceAfter", "Server", "entries.findLastIndex(", "entries.findIndex("],
  ["compact", "Server", "}, log.configurationIndex ?? k)", "}, k)"],
  ["entriesFrom", "Server", "k <= to; k++) entries.push", "k <= Math.min(to, from + 199); k++) entries.push"],
  ["sizeOf", "Server", "k <= to; k++) size", "k < to; k++) size"],
  ["configurationIndex", "Server", "let n = k\n", "let n = Math.max(k - 1, log.lastIncludedIndex)\n"],
  ["Voters", "Server", "[...new Set(groups.flat())].sort()", "groups.flat().sort()"],
  ["Meet", "Server", 's.role === "leader" ? table : {}', "table"],
  ["InitServer", "Server", "matchIndex: forAll(members, 0)", "matchIndex: forAll(members, 1)"],
  ["Configuration", "Server", ": { voters, learners, places }", ": { voters, learners: [], places }"],
  ["configurationOf", "Server", "configuration ?? Configuration([members], [])", "Configuration([members], [])"],
  ["configurationIn", "Server", "  return known\n", "  return { ...known, voters: known.voters.slice(-1) }\n"],
  ["namedBy", "Server", "voters.length === 1 && learners.length === 0 &&", "voters.length === 1 &&"],
  ["batchEnd", "Replication", ") <= s.settings.maxBatchBytes", ") < s.settings.maxBatchBytes"],
  ["Replicate", "Replication", "while (next <= last)", "while (next < last)"],
  ["InstallSnapshot", "Message", "done: end === s.snapshot.data.length", "done: end >= s.snapshot.data.length - 1"],
  ["sorted", "Membership", "[...new Set(ids)].sort()", "[...ids].sort()"],
  ["placed", "Membership", "return { ...configuration, places", "return { ...configuration, learners: known, places"],
  // The rest show only on inputs that no server reaches, but that an edited rule may pass.
  ["Meet", "Server", "if (hasMet(s, members)) return s", "if (isSameList(members, s.members)) return s"],
  ["Meet", "Server", "a === b || (a.length === b.length && a.every((j, n) => j === b[n]))", "a.join() === b.join()"],
  ["Meet", "Server", "leads ? table[j] === undefined :", "leads ? false :"],
  ["Meet", "Server", "leads || Object.keys(table).length === s.members.length", "true"],
  ["Meet", "Server", " && hasRows(s, s.snapshotOffset, 0)", ""],
  ["replaceAfter", "Server", "const cut = within(log, k)", "const cut = Math.min(k, lastIndex(log))"],
  ["replaceAfter", "Server", "const cut = within(log, k)", "const cut = Math.max(k, lastIncludedIndex)"],
  ["replaceAfter", "Server", "if (nearest >= log.lastIncludedIndex) return", "return"],
  ["compact", "Server", "log.configurationIndex ?? k)", "log.configurationIndex ?? 0)"],
  ["configurationIndex", "Server", "return within(log, n)", "return n"],
  ["entryAt", "Server", "if (entry === undefined) {", "if (k > lastIndex(log)) {"],
  ["entriesFrom", "Server", "checkRange(log, from, to)\n  const entries", "const entries"],
  ["sizeOf", "Server", "checkRange(log, from, to)\n  let size", "let size"],
  ["configurationIn", "Server", 'if (entry.type !== "configuration") throw', "if (false) throw"],
  ["batchEnd", "Replication", "!(last <= lastIndex(log))", "last > lastIndex(log)"],
  ["Replicate", "Replication", "s.nextIndex[j]! + s.matchIndex[j]!", "s.nextIndex[j]!"],
  ["Replicate", "Replication", "!(sum >= 0 || sum < 0)", "!(j in s.nextIndex && j in s.matchIndex)"],
  ["InstallSnapshot", "Message", "!(offset >= 0)", "offset < 0"],
  ["InstallSnapshot", "Message", "!(offset >= 0)", "offset === undefined"],
  ["InstallSnapshot", "Message", "Math.max(offset, end)", "end"]
]

it("has a bug for each trusted function", () => {
  expect(new Set(bugs.map(([name]) => name))).toEqual(new Set(trusted.map(({ name }) => name)))
})

it.each(bugs.map((bug, n) => [n + 1, ...bug]))("finds bug %i, in %s", (_, name, module, from, to) => {
  const tested = trusted.filter((entry) => entry.name === name)
  const found = mismatches([{ file: `src/raft/${module}.ts`, from, to }], tested)
  expect(found.map(({ mismatch }) => mismatch)).toEqual([expect.stringContaining("differs from its TLA+ counterpart")])
})
