// A student who types a listed bug into the editor must not be told that the rules pass.
import { describe, expect, it } from "vitest"
import type { OfferedModel } from "../../../check/playground/Data.ts"
import { link, tracer } from "../../../check/playground/page/engine/link.ts"
import { compileRules } from "../../../check/playground/page/engine/Rules.ts"
import { offeredBugs, suiteFor } from "../../../check/playground/search/bugs.ts"
import type { Outcome } from "../../../check/playground/search/Search.ts"
import type { Edit } from "../../../check/zoo/mutants/Mutant.ts"
import { playgroundData } from "../../support/Playground.ts"
import { edit, editsOf, reordered } from "./edits.ts"

const data = await playgroundData()

/** The search that the dialog offers after these edits, as the page's worker runs it. */
const searched = (
  edits: ReadonlyArray<Edit>,
  isWanted: (model: OfferedModel) => unknown = Boolean
): Promise<Outcome> => {
  const { changes, probedCode, texts } = compileRules(data, { edits: editsOf(data, ...edits) })
  const probes = tracer()
  return link(probedCode, probes).runSearch({ from: suiteFor(data, texts).filter(isWanted), changes }, () => {}, probes)
}

describe("the default search", () => {
  it.each(offeredBugs(data))("finds a counterexample when bug $id is typed as an edit", async ({ edits, given }) => {
    const { summary, verdict } = await searched([...given?.code ?? [], ...edits])
    expect(verdict, summary).toBe("found")
  })

  it("finds no counterexample for a harmless edit", async () => {
    const { isPartial, summary, verdict } = await searched([reordered])
    expect([verdict, isPartial], summary).toEqual(["exhausted", undefined])
  })

  it("finds no fault of the correct rules in any model that it adds for a bug", async () => {
    const files = new Set(offeredBugs(data).flatMap(({ edits }) => edits.map(({ file }) => file)))
    const comments = [...files].map((file) => edit(file, data.texts[file]!, `${data.texts[file]}// A comment.\n`))
    const { explorations, summary, verdict } = await searched(comments, ({ isForBug }) => isForBug === true)
    expect(verdict, summary).toBe("exhausted")
    expect(explorations.filter(({ status }) => status !== "complete")).toEqual([])
  })
})
