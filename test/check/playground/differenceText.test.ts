// Goal: "the bug acts" has a sentence or nothing, and never the internals of a model.
import { describe, expect, it } from "vitest"
import { differenceText } from "../../../check/playground/page/checker/differenceText.ts"
import { link } from "../../../check/playground/page/engine/link.ts"
import { compileRules } from "../../../check/playground/page/engine/Rules.ts"
import { offeredBugs } from "../../../check/playground/search/bugs.ts"
import type { Bug } from "../../../check/playground/search/bugs.ts"
import { playgroundData } from "../../support/Playground.ts"
import { sized } from "../../support/tier.ts"
import { editsOf } from "./edits.ts"

const data = await playgroundData()
const bugs = offeredBugs(data)

/** The text at the first step of the bug's counterexample that the correct rules take differently, or refuse. */
const textFor = async ({ given, id, shownBy: { model, name } }: Bug): Promise<string | undefined> => {
  const engines = [{ mutant: id }, { edits: editsOf(data, ...given?.code ?? []) }]
    .map((changes) => link(compileRules(data, changes).plainCode))
  const found = await engines[0]!.runSearch({ from: [data.models[model]!], goal: { violates: name } }, () => {})
  if (found.verdict !== "found") throw new Error(found.summary)
  let [actual, correct] = engines.map((engine) => ({ engine, moment: engine.begin(found.start.setup) }))
  for (const line of [...found.start.commands, ...found.commands]) {
    if (differenceText(actual!, correct!) !== undefined) break
    if (correct!.engine.whyNot(correct!.moment, line) !== undefined) return "refused."
    ;[actual, correct] = [actual!, correct!]
      .map(({ engine, moment }) => ({ engine, moment: engine.step(moment, line).at(-1)! }))
  }
  return differenceText(actual!, correct!)
}

describe("the text at the step where a bug acts", () => {
  it.each([
    ["C05", /^$/],
    ["LK1", /^$/],
    ["TX1", /^The state has “c1 \S+ in phase abort, .*” instead of “c1 \S+ in phase settle, /],
    ["S05b", /^s1\.snapshot\.members is \[s2\] instead of \[s1,s2\]\.$/],
    ["G06", /^g2 installs chunk 2 .* \(with the rules in src\/: g2 ignores chunk 2 of shard 1\)\.$/]
  ])("of %s matches %s", async (id, text) => {
    expect(await textFor(bugs.find((bug) => bug.id === id)!)).toMatch(text)
  })

  it.each(sized(bugs.slice(0, 1), bugs))("of $id has no path, JSON or name of a model's action", async (bug) => {
    const text = await textFor(bug)
    expect(text).toMatch(/^$|\.$/)
    expect(text).not.toMatch(/actors|\[\d+\]\.|":|\["|:\[|undefined|\b(Hear|Fail|Late) /)
  })
})
