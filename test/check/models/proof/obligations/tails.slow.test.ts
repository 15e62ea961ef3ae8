// Goal: the proof of spec/proof/Tails.tla is not vacuous. Method: wrong rules and wrong crashes must break it.
import { describe, expect, test } from "vitest"
import { queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import type { Source, Sources } from "../../../../../check/models/proof/obligations/index.ts"
import { tailObligations } from "../../../../../check/models/proof/obligations/tails.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { edited, withAction } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

const queryFor = (name: string, source: Source, sources: Sources): string => {
  const wanted = (topic: string): boolean => topic === name.split(" / ")[0]
  return queryOf(tailObligations({ sources, source, wanted }).find((each) => each.name === name)!)
}

/** The obligation is proved, but not after the edit, with three times the steps. */
const expectBroken = async (name: string, source: Source, edit: ReadonlyArray<string>): Promise<void> => {
  const { steps, verdict } = await attempt(solver!, queryFor(name, source, edited()))
  expect(verdict).toBe("unsat")
  expect((await attempt(solver!, queryFor(name, source, edited(edit)), { limit: 3 * steps })).verdict).not.toBe("unsat")
}

describe.skipIf(!solver)(`the proof for leaders that send while they save fails${withoutSolver}`, () => {
  test.each(
    [
      ["spec", "spec/Unsaved.tla", "!.matchIndex[s.id] = s.matchIndex[s.id], ", ""],
      ["code", "src/raft/Unsaved.ts", "[s.id]: s.matchIndex[s.id]!", "[s.id]: lastIndex(l.log)"]
    ] as const
  )(
    "if Uncounted counts the new entries, in the %s",
    (source, ...edit) => expectBroken("tail rule UncountedClientRequestAction", source, edit)
  )

  test("if CountSaved counts the whole log", () =>
    expectBroken("tail rule CountSavedAction", "code", [
      "src/raft/Unsaved.ts",
      "[s.id]: index",
      "[s.id]: lastIndex(s.log)"
    ]))

  test("if a leader sends before its disk has an entry of its term", () =>
    expectBroken("tail RemainingIsFallback", "spec", [
      "spec/Unsaved.tla",
      `"leader" /\\ term = s.currentTerm`,
      `"leader"`
    ]))

  test("if Uncounted changes a step that appends nothing", () =>
    expectBroken("tail OthersAreUnchanged", "code", [
      "src/raft/Unsaved.ts",
      "lastIndex(l.log) <=",
      "lastIndex(l.log) <"
    ]))

  test.each([
    ["tail FallbackStays", "spec/proof/Tails.tla", " /\\ lastIndex(d.log) >= saved", ""],
    ["rule CrashAction / MayLose / KeepsAcked", "spec/proof/Tails.tla", " /\\ HasAllCounted(d.id, l, A)", ""]
  ])(
    "at %s if a crash may lose counted entries",
    (name, ...edit) => expectBroken(name, "spec", edit)
  )

  test("if a rule appends, and UncountedAction lacks it", async () => {
    const sources = withAction("Take(i, Again(servers[i]))", "Again(s) == Configure(s, InForce(s))")
    const { verdict } = await attempt(solver!, queryFor("tail rule NewAction", "spec", sources), { limit: 100_000 })
    expect(verdict).not.toBe("unsat")
  })
})
