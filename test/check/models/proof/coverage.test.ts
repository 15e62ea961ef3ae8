// Goal: no rule and no parameter is left out of the proof. Method: ordinary edits of src, which must be refused.
import { describe, expect, test } from "vitest"
import { checkCoverage, servedIn, sourceFiles } from "../../../../check/models/proof/coverage.ts"
import { obligations } from "../../../../check/models/proof/obligations/index.ts"
import { inputsDigest } from "../../../../check/models/proof/pin.ts"
import { prove } from "../../../../check/models/proof/prove.ts"
import { unprovedRules, utilities } from "../../../../check/models/proof/unproved.ts"
import { long } from "../../../support/long.ts"
import { edited, read } from "./edited.ts"

const loop = "src/shell/replica/Loop.ts"
const inLoop = (line) => [loop, `import { Handle } from`, `${line}\nimport { Handle } from`]
const inCommit = (text) => ["src/raft/Commit.ts", "export const Apply =", `${text}\nexport const Apply =`]
const commitAll = "(s: Server): Step => ({ server: { ...s, commitIndex: 9 }, sends: [], resetElectionTimer: false })"
const newRule = inCommit(`export const CommitAll = ${commitAll}`)
const election = `"../../raft/Election.ts"`

describe("the list of rules", () => {
  test("covers the project, and lists no function that the server does not import", () => {
    checkCoverage(edited())
    const served = servedIn(edited()).map(({ id }) => id)
    expect([...Object.keys(unprovedRules), ...utilities].filter((id) => !served.includes(id))).toEqual([])
  })

  test.each([
    ["a new exported rule", [newRule], /Commit.ts:\d+: CommitAll is exported, but no proved rule uses it/],
    [
      "a new rule that the server calls",
      [newRule, inLoop(`import { CommitAll } from "../../raft/Commit.ts"`)],
      /Loop.ts:\d+: the server imports CommitAll/
    ],
    ["a new rule among the models' functions", [[
      "src/raft/World.ts",
      "export const Fold",
      `export const CommitAll = ${commitAll}\nexport const Fold`
    ]], /CommitAll/],
    ["a new question", [inCommit('export const MayRead = (s: Server): boolean => s.role === "leader"')], /MayRead/],
    [
      "a rule that is exported in a list",
      [inCommit(`const CommitAll = ${commitAll}\nexport { CommitAll }`)],
      /export each/
    ],
    ["a default export", [inCommit(`export default ${commitAll}`)], /export each/],
    ["a rule that Next omits", [["spec/World.tla", "\\/ RestartAction(i)", "\\/ ApplyAction(i)"]], /imports Restart/],
    ["a helper that the server calls", [inLoop(`import { BecomeLeader } from ${election}`)], /imports BecomeLeader/],
    ["a helper under another name", [inLoop(`import { Campaign as Vote } from ${election}`)], /imports Campaign/],
    ["a helper through the index", [inLoop(`import { Campaign } from "../../raft/index.ts"`)], /imports Campaign/],
    [
      "a helper through a namespace",
      [inLoop(`import * as E from ${election}\nconst f = E.Campaign`)],
      /imports Campaign/
    ],
    ["a whole namespace", [inLoop(`import * as E from ${election}\nconst { Campaign } = E`)], /the server imports/],
    ["a helper that is exported again", [inLoop(`export { Campaign } from ${election}`)], /imports Campaign/],
    ["a dynamic import", [inLoop(`const f = () => import(${election})`)], /the server imports/],
    ["a function of the models", [inLoop(`import { Settle } from "../../raft/World.ts"`)], /imports Settle/]
  ])("refuses %s", long, (_, edits, reason) => expect(() => checkCoverage(edited(...edits))).toThrow(reason))

  test("refuses a function in a new module, even under the name of a proved rule", () => {
    const file = "src/raft/Fast.ts"
    const sources = { read: (path) => path === file ? `export const Apply = ${commitAll}` : read(path) }
    expect(() => checkCoverage(sources, [...sourceFiles(), file])).toThrow(/Fast.ts:1: Apply is exported/)
  })

  const raft = "src/raft/Raft.ts"
  const lastCase = `    case "TimeoutNowRequest":\n      return HandleTimeoutNowRequest(s, m)\n`
  const handling = (cases) => [raft, lastCase, `${cases}\n`]
  const notice = [raft, "export const Restart", `const HandleNotice = ${commitAll}\nexport const Restart`]
  const declared = [
    "src/raft/Message.ts",
    `readonly type: "TimeoutNowRequest"`,
    `readonly type: "TimeoutNowRequest" | "Notice"`
  ]

  test.each([
    ["a new case", [notice, handling(`${lastCase} case "Notice": return HandleNotice(s)`)]],
    ["a second label", [handling(`case "Notice":\n${lastCase}`)]],
    ["the default case", [declared, notice, handling(`${lastCase} default: return HandleNotice(s)`)]]
  ])("refuses a new type of message in %s", (_, edits) => {
    expect(() => checkCoverage(edited(...edits))).toThrow(/Raft.ts:\d+: Handle handles messages of the type Notice/)
  })

  test.each([
    ["handles the last type", "default: return HandleTimeoutNowRequest(s, m)"],
    ["throws", `${lastCase} default: throw new Error("unknown")`],
    ["is unreachable", `${lastCase} default: return m satisfies never`]
  ])("accepts a default case that %s", (_, cases) => {
    expect(() => checkCoverage(edited(handling(cases)))).not.toThrow()
  })

  test("accepts a new helper of a proved rule, and the import of a type", () => {
    const sources = edited(
      inCommit("export const IsApplied = (s: Server): boolean => s.lastApplied >= s.commitIndex"),
      ["src/raft/Commit.ts", "  s.lastApplied >= s.commitIndex\n    ?", "  IsApplied(s)\n    ?"],
      inLoop(`import type { Campaign } from ${election}`)
    )
    expect(() => checkCoverage(sources)).not.toThrow()
  })

  test("is part of the proof and of its pin", async () => {
    const sources = edited(inLoop(`import { BecomeLeader } from ${election}`))
    const solvers = [{ ask: async () => ({ verdict: "unsat", steps: 0 }) }]
    const { refusal, verdict } = await prove({
      sources,
      source: "code",
      solvers,
      wanted: (t) => t === "rule ApplyAction"
    })
    expect([verdict, refusal?.file]).toEqual(["undecided", loop])
    expect(inputsDigest("raft", [], sources)).not.toBe(inputsDigest("raft", []))
  })
})

describe("a parameter", () => {
  const translate = (action, ...edits) => [...obligations(edited(...edits), "code", (t) => t === `rule ${action}`)]
  const changing = (parameter, test) =>
    translate(
      "ChangeAction",
      ["src/raft/Membership.ts", "  places?: Places\n", `  places?: Places,\n  ${parameter}\n`],
      ["src/raft/Membership.ts", "same(next, old) ? [old] :", `${test} ? [next] : same(next, old) ? [old] :`]
    )
  const snapshot = (parameter) =>
    translate("SnapshotAction", ["src/raft/Snapshot.ts", "(s: Server, index: Index", `(s: Server, ${parameter}`])

  test.each([
    ["atOnce = false", "atOnce"],
    ["atOnce?: boolean", "(atOnce ?? false)"],
    ["atOnce?: boolean", "atOnce === true"],
    ["atOnce?: boolean", "atOnce !== undefined"],
    ["phases = 2", "phases < 2"],
    [`mode = "joint"`, `mode === "single"`],
    ["options = { atOnce: false }", "options.atOnce"],
    ["skips = (): boolean => false", "skips()"]
  ])("that the specification lacks is refused: %s, used as %s", long, (parameter, test) => {
    expect(() => changing(parameter, test)).toThrow(/Membership.ts:\d+: the result depends on the parameter/)
  })

  test.each([["{ atOnce } = { atOnce: false }", "atOnce"], ["...more: Array<boolean>", "more.length > 0"]])(
    "in a pattern is refused: %s",
    (parameter, test) => expect(() => changing(parameter, test)).toThrow(/Membership.ts:\d+: /)
  )

  test.each(["index?: Index", "index: Index | undefined", "index: any", "index = s.matchIndex[s.id]"])(
    "that a caller may leave undefined is refused: %s",
    (parameter) => expect(() => snapshot(parameter)).toThrow(/Snapshot.ts:\d+: the parameter .* may be absent/)
  )

  test.each(["index: Index | null", "index: MaybeIndex", "index: Index | null = 0", "index: Index | false", "index"])(
    "whose type may have further values is refused: %s",
    (parameter) =>
      expect(() => snapshot(parameter)).toThrow(/Snapshot.ts:\d+: the parameter .* must have one of the types/)
  )

  test.each(["Apply = (s: Readonly<Server>)", "Apply: Rule = (s)"])("that is the server is accepted in %s", (head) => {
    expect(translate("ApplyAction", ["src/raft/Commit.ts", "Apply = (s: Server)", head]).length).toBeGreaterThan(0)
  })

  test("that is not used, or has a literal default and is arbitrary, is accepted", long, () => {
    expect(changing('reason = "none"', "false").length).toBeGreaterThan(0)
    expect(snapshot("index = 0").length).toBeGreaterThan(0)
  })
})

describe("a field or a request that the specification lacks", () => {
  const translate = (topic, ...edits) => [...obligations(edited(...edits), "code", (t) => t === topic)]
  const applying = (test) =>
    translate(
      "rule ApplyAction",
      ["src/raft/Commit.ts", "  s.lastApplied >= s.commitIndex\n", `  !${test} && s.lastApplied >= s.commitIndex\n`]
    )
  const executing = (from, to) => translate("sessions command", ["src/kv/Sessions.ts", from, to])

  test.each([
    "({ eager: false, ...s.settings }).eager",
    "({ ...{ eager: false }, ...s }).eager",
    "({ eager: false, ...{ ...s.settings, chunkSize: 1 } }).eager",
    "({ eager: false, ...(s.leaderContact ? s.settings : {}) }).eager"
  ])("is refused if a spread may override its default: %s", (test) => {
    expect(() => applying(test)).toThrow(/Commit.ts:\d+: the spread object may have a field eager/)
  })

  test("cannot hide in the result of namedBy, which may therefore be spread last", () => {
    const edit = ["src/raft/Snapshot.ts", "{ ...named, data }", "{ data, ...named }"]
    expect(translate("rule SnapshotAction", edit).length).toBeGreaterThan(0)
  })

  test("is refused if the spread of a command may override its default", () => {
    expect(() =>
      executing("if (known !== undefined)", "if (known !== undefined && !{ again: false, ...command }.again)")
    )
      .toThrow(/Sessions.ts:\d+: the spread object may have a field again/)
  })

  test.each([
    [
      `  entry.request.type === "open"`,
      `  entry.request.type === "reset" ? Execute(InitKV, entry) : entry.request.type === "open"`
    ],
    ["Time } | Command", `Time } | Command | { readonly type: "reset" }`]
  ])("is refused as a new type of request, near %s", (from, to) => {
    expect(() => executing(from, to)).toThrow(/Sessions.ts:\d+: the proof knows no request of the type reset/)
  })
})
