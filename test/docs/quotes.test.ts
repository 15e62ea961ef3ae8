// Goal: the code, the scenarios and the numbers of states that the tutorials quote are current.
import { expect, test } from "vitest"
import { runScenario } from "../../check/models/scenarios/runner/Scenario.ts"
import { loadModels } from "../../check/models/table/load.ts"
import { source } from "../../check/zoo/mutants/Workshop.ts"
import { breakagesOf, uncommented, withRules } from "./chapters.ts"
import { blocksOf, guides } from "./Page.ts"

const blocks = guides.flatMap(blocksOf)

test("quoted code is in its source file, apart from comments and layout", () => {
  const code = (text: string) => uncommented(text).replace(/\s+/g, " ").trim()
  const quotes = blocks.filter(({ info, language }) => language !== "diff" && /^(src|spec|examples)\/[^#]+$/.test(info))
  expect(quotes.length).toBeGreaterThan(0)
  for (const { info, text } of quotes) expect(code(source(info))).toContain(code(text))
})

test.for(guides)("%s has the current rules (if not: node test/docs/chapters.ts)", (page) => {
  expect(source(page)).toBe(withRules(source(page)))
})

test("a stale rule is replaced, and an unknown rule is refused", () => {
  expect(withRules("```tla spec/Election.tla#UpToDate\nold\n```")).toMatch(/^.*\nUpToDate\(s, m\) ==.*(\n .*)*\n```$/)
  expect(() => withRules("```tla spec/Election.tla#UpTo\n```")).toThrow("spec/Election.tla does not define UpTo")
})

test.for(guides.flatMap(breakagesOf))("the edit for $command in $page matches once", ({ edit }) => {
  expect(source(edit.file).split(edit.from).length - 1).toBe(1)
})

test("the scenarios of the tutorials end in the states that they show", () => {
  const scenarios = blocks.filter(({ info }) => info.endsWith(".txt"))
  expect(scenarios).not.toEqual([])
  for (const { page, text } of scenarios) expect(runScenario(text, page).differences).toEqual([])
})

test("a model has the number of states that the tutorials and the guide to the code say", () => {
  const text = guides.map(source).join("\n")
  const said = [
    ...text.matchAll(/`(?:explore|equal) ([\w-]+)`[^`]*?([\d,]+)\s+states/g),
    ...text.matchAll(/^([\w-]+): ([\d,]+) distinct states.*\nall \d+ properties hold/gm)
  ]
  expect(said.map(([, model]) => model)).toEqual(
    expect.arrayContaining(["election", "figure-8", "restart", "kv-expiry"])
  )
  const pinned = new Map(loadModels().map(({ name, pinned }) => [name, pinned?.distinct]))
  for (const [text, model, states] of said) expect(Number(states!.replaceAll(",", "")), text).toBe(pinned.get(model!))
})
