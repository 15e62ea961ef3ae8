// Goal: a threshold in a trusted function is found, whatever its digest. Method: edits that no small input shows.
import { expect, it } from "vitest"
import { trustedFunctions } from "../../../../../check/models/proof/code/index.ts"
import { checkTwins } from "../../../../../check/models/proof/concrete/index.ts"
import { edited } from "../edited.ts"

const thresholds = [
  ["lastIndex", "src/raft/Pages.ts", "const { length } = pages", "const length = Math.min(pages.length, 300)"],
  [
    "entryAt",
    "src/raft/Pages.ts",
    "pages[pageOf(k) - pageOf(base + 1)]",
    "pages[(pageOf(k) - pageOf(base + 1)) % pageLength]"
  ],
  ["compact", "src/raft/Server.ts", "k + 1, lastIndex(log))", "k + 1, Math.min(k + 2000, lastIndex(log)))"],
  ["replaceAfter", "src/raft/Server.ts", "last < 0 ?", "last < 0 || entries.length - last > 1000 ?"],
  ["replaceAfter", "src/raft/Server.ts", "last < 0 ?", "last < 0 || entries.length === 777 ?"],
  ["Meet", "src/raft/Server.ts", "j === b[n]", "n > 300 || j === b[n]"],
  ["Meet", "src/raft/Server.ts", "if (hasMet(s, members))", "if (s.currentTerm > 300 || hasMet(s, members))"],
  ["InitServer", "src/raft/Server.ts", "matchIndex: forAll(members, 0)", "matchIndex: forAll(members.slice(0, 9), 0)"],
  ["Configuration", "src/raft/Server.ts", "? { voters, learners }", "? { voters, learners: learners.slice(-64) }"],
  ["InstallSnapshot", "src/raft/Message.ts", "done: end ===", "done: end > 100 || end ==="],
  ["configurationOf", "src/raft/Server.ts", "Configuration([members], [])", "Configuration([members.slice(0, 7)], [])"],
  [
    "configurationIn",
    "src/raft/Server.ts",
    "  return known\n",
    "  return entry.value.length > 500 ? NoConfiguration : known\n"
  ],
  ["namedBy", "src/raft/Server.ts", "&& learners.length === 0 &&", "&& learners.length % 16 === 0 &&"],
  [
    "placed",
    "src/raft/Membership.ts",
    "{ ...configuration, places",
    "{ ...configuration, ...known.length > 20 && { learners: [] }, places"
  ]
]

it("has a threshold for each trusted function", () => {
  expect(new Set(thresholds.map(([name]) => name))).toEqual(new Set(trustedFunctions.map(({ name }) => name)))
})

it.each(thresholds)("finds the threshold in %s after an edit of %s from %j to %j", (name, ...edit) => {
  const [{ mismatch }] = checkTwins(edited(edit), { trusted: trustedFunctions.filter((each) => each.name === name) })
  expect(mismatch).toContain("differs from its TLA+ counterpart")
})

it("refuses a threshold that is too large to test", () => {
  const sources = edited(["src/raft/Server.ts", "last < 0 ?", "last < 0 || last > 1e6 ?"])
  expect(() => checkTwins(sources, { trusted: trustedFunctions }))
    .toThrow(/^src\/raft\/Server.ts:\d+: a trusted function cannot be tested beyond 1000000/)
})
