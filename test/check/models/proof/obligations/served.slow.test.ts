// Goal: the proof covers the functions that serve a read. Method: unsafe edits of each function, in each source.
import { describe, expect, test } from "vitest"
import { obligations, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import type { Source } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { Modules } from "../../../../../check/models/proof/tla/index.ts"
import { readMutants } from "../../../../../check/zoo/mutants/reads.ts"
import { edited, read } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

type Edit = readonly [file: string, from: string, to: string]
type Change = readonly [from: string, to: string]

const isSweep = Boolean(process.env["LOCKSTEP_SWEEP"])

const queryFor = (name: string, source: Source, edits: ReadonlyArray<Edit>): string =>
  queryOf(obligations(edited(...edits), source, (topic) => topic === `served ${name}`).next().value)

const stepsByName = new Map<string, number>()

/** Whether an obligation is proved after these edits, with twice the steps that it takes without them. */
const isProved = async (name: string, source: Source, edits: ReadonlyArray<Edit>): Promise<boolean> => {
  const key = `${name} ${source}`
  if (!stepsByName.has(key)) {
    const { steps, verdict } = await attempt(solver, queryFor(name, source, []))
    expect(verdict).toBe("unsat")
    stepsByName.set(key, steps)
  }
  const limit = (isSweep ? 20 : 2) * stepsByName.get(key)!
  return (await attempt(solver, queryFor(name, source, edits), { limit })).verdict === "unsat"
}

/** By obligation: a bug, and its edits of spec/ReadRound.tla and of src/raft/ReadRound.ts. */
const bugs: Readonly<Record<string, ReadonlyArray<readonly [title: string, spec: Change, code: Change]>>> = {
  BeginningIsSound: [
    ["BeginRound does not wait for a commit in the leader's term", [
      "THEN ReadIndex(s)",
      "THEN {[leader |-> s.id, term |-> s.currentTerm, index |-> s.commitIndex, round |-> s.round]}"
    ], [
      "ReadIndex(s) ?? null",
      `s.role === "leader" ? { leader: s.id, term: s.currentTerm, index: s.commitIndex, round: s.round } : null`
    ]],
    ["BeginRound counts the members as confirmed", ["vouchers |-> {}", "vouchers |-> s.members"], [
      "vouchers: []",
      "vouchers: s.members"
    ]],
    ["BeginRound takes a follower's own commit index", ["told     |-> Nil", "told |-> s.commitIndex"], [
      "told: null }",
      "told: s.commitIndex }"
    ]],
    ["BeginRound gives every round the same number", ["number   |-> number", "number |-> 1"], [
      "{ number, term",
      "{ number: 1, term"
    ]],
    ["BeginRound confirms the leader of the previous term", [
      "term     |-> s.currentTerm",
      "term |-> s.currentTerm - 1"
    ], ["term: s.currentTerm", "term: s.currentTerm - 1"]]
  ],
  HearingConfirmationIsSound: [
    ["Vouched takes a reply from an earlier term", [" \\/ round.term # term", ""], [" || round.term !== term", ""]],
    ["Vouched lowers the read index", ["@ \\cup {j}", "@ \\cup {j}, !.read.index = 0"], [
      "{ ...round, vouchers",
      "{ ...round, read: { ...round.read, index: 0 }, vouchers"
    ]],
    ["Vouched admits earlier heartbeats", ["@ \\cup {j}", "@ \\cup {j}, !.read.round = 0"], [
      "{ ...round, vouchers",
      "{ ...round, read: { ...round.read, round: 0 }, vouchers"
    ]]
  ],
  HearingIndexIsSound: [
    ["Told takes a reply to an earlier round", ["# Nil \\/ round.number # number", "# Nil \\/ round.number < number"], [
      "!== null || round.number !== number",
      "!== null || round.number < number"
    ]],
    ["Told stores a lower index", ["!.told = index", "!.told = index - 1"], ["told: index", "told: index - 1"]],
    ["Told renumbers the round", ["!.told = index", "!.told = index, !.number = 0"], [
      "told: index",
      "told: index, number: 0"
    ]]
  ],
  SoundIsFresh: [
    ["RoundIndex needs no quorum", ["ConfirmedBy(s, round.read, round.vouchers)", `s.role = "leader"`], [
      "ConfirmedBy(s, round.read, round.vouchers)",
      `s.role === "leader"`
    ]],
    ["RoundIndex counts the servers that were active before the round", [
      "round.read, round.vouchers)",
      "round.read, s.recentActive)"
    ], ["round.read, round.vouchers)", "round.read, s.recentActive)"]],
    ["RoundIndex yields a lower index", ["{round.read.index}", "{round.read.index - 1}"], [
      "? round.read.index",
      "? round.read.index - 1"
    ]],
    ["RoundIndex yields the applied index", ["{round.read.index}", "{s.lastApplied}"], [
      "? round.read.index",
      "? s.lastApplied"
    ]],
    ["RoundIndex does not wait for the leader's reply", ["{round.told} \\ {Nil}", "{s.commitIndex}"], [
      "round.told ?? undefined",
      "round.told ?? s.commitIndex"
    ]]
  ]
}

describe.skipIf(!solver).each<Source>(["spec", "code"])(`served reads from %s${withoutSolver}`, (source) => {
  const rows = Object.entries(bugs).flatMap(([name, list]) =>
    list.map(([title, spec, code]) => {
      const edit: Edit = source === "spec" ? ["spec/ReadRound.tla", ...spec] : ["src/raft/ReadRound.ts", ...code]
      return [title, name, edit] as const
    })
  )

  // Both sources yield nearly the same queries, so one edit of the specification for each obligation is enough.
  const chosen = source === "code" || isSweep ? rows : rows.filter(([, name], n) => name !== rows[n - 1]?.[1])

  test.each(chosen)("are not proved if %s", async (_, name, edit) => {
    expect(await isProved(name, source, [edit])).toBe(false)
  })

  test.each([
    ["Q14", "ConfirmingIsSound"],
    ["Q17", "ReplyingAtOnceIsSound"],
    ["Q18", "ReplyingAtOnceIsSound"],
    ["Q19", "HearingConfirmationIsSound"],
    ["Q20", "HearingIndexIsSound"]
  ])("are not proved for the mutant %s at %s", async (id, name) => {
    const { edits, spec } = readMutants.find((mutant) => mutant.id === id)!
    const own = (source === "spec" ? spec! : edits).map(({ file, from, to }): Edit => [file, from, to])
    expect(await isProved(name, source, own)).toBe(false)
  })

  test("are proved if RoundIndex yields a higher index", async () => {
    const edit: Edit = source === "spec"
      ? ["spec/ReadRound.tla", "{round.read.index}", "{Max({round.read.index, s.commitIndex})}"]
      : ["src/raft/ReadRound.ts", "? round.read.index", "? Math.max(round.read.index, s.commitIndex)"]
    expect(await isProved("SoundIsFresh", source, [edit])).toBe(true)
  })
})

describe.skipIf(!solver)(`the proof of served reads${withoutSolver}`, () => {
  test.each([
    [
      "a confirmation has the term and number of another round",
      "HearingConfirmationIsSound",
      " /\\ j \\notin w.confirmed",
      " /\\ FALSE"
    ],
    ["an index has the number of another round", "HearingIndexIsSound", " /\\ index \\notin w.replied", " /\\ FALSE"],
    ["a leader replies from a round that began earlier", "ReplyingAfterRoundIsSound", "own.began >= w.began /\\ ", ""],
    ["a step must end every round", "SoundStays", "IsSound(w, x.after, WithRoundOf(H, r))", "FALSE"]
  ])("fails if %s", async (_, name, from, to) => {
    expect(await isProved(name, "spec", [["spec/proof/Served.tla", from, to]])).toBe(false)
  })

  test("fails if Vouched counts servers that have not replied", async () => {
    const name = "HearingConfirmationIsSound"
    expect(await isProved(name, "spec", [["spec/ReadRound.tla", "@ \\cup {j}", "Ids"]])).toBe(false)
    expect(() => queryFor(name, "code", [["src/raft/ReadRound.ts", "vouchers, j]", `vouchers, j, "s2"]`]]))
      .toThrow("expected Id, found Word")
  })
})

test("a RoundIndex that yields null is refused, since the server would take null for an index", () => {
  const edit: Edit = ["src/raft/ReadRound.ts", "round.told ?? undefined", "round.told"]
  expect(() => queryFor("SoundIsFresh", "code", [edit])).toThrow("expected Int, found Id")
})

test("each event of Serves has an obligation", () => {
  const modules = new Modules({ "Served.tla": read("spec/proof/Served.tla") })
  const topics: Array<string> = []
  Array.from(obligations(edited(), "spec", (topic) => topics.push(topic) < 0))
  const claims = topics.filter((topic) => topic.startsWith("served ")).map((topic) => modules.text(topic.slice(7)))
  const callsAfter = (name: string, text: string): Array<string | undefined> =>
    Array.from(text.matchAll(new RegExp(`${name} \\( (\\w+)`, "g")), ([, event]) => event)
  const events = callsAfter("Adds", modules.text("Serves"))
  expect(events).toHaveLength(6)
  expect(callsAfter("AreSound", claims.join(" "))).toEqual(events)
})
