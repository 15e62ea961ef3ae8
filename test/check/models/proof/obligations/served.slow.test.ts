// Goal: the proof covers the functions that serve a read. Method: unsafe edits of each function, in each source.
import { describe, expect, test } from "vitest"
import { obligations, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import type { Source } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { Modules } from "../../../../../check/models/proof/tla/index.ts"
import { readMutants } from "../../../../../check/zoo/mutants/reads.ts"
import { edited, read } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"
import { servedBugs } from "./servedBugs.ts"

type Edit = readonly [file: string, from: string, to: string]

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

describe.skipIf(!solver).each<Source>(["spec", "code"])(`served reads from %s${withoutSolver}`, (source) => {
  const rows = Object.entries(servedBugs).flatMap(([name, list]) =>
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
      "spec/proof/Served.tla",
      " /\\ j \\notin w.confirmed",
      " /\\ FALSE"
    ],
    [
      "an index has the number of another round",
      "HearingIndexIsSound",
      "spec/proof/Served.tla",
      " /\\ index \\notin w.replied",
      " /\\ FALSE"
    ],
    [
      "a leader replies from a round that began earlier",
      "ReplyingAfterRoundIsSound",
      "spec/proof/Served.tla",
      "own.began >= w.began /\\ ",
      ""
    ],
    [
      "a step must end every round",
      "SoundStays",
      "spec/proof/Served.tla",
      "IsSound(w, x.after, WithRoundOf(H, r))",
      "FALSE"
    ]
  ])("fails if %s", async (_, name, ...edit) => {
    expect(await isProved(name, "spec", [edit])).toBe(false)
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
