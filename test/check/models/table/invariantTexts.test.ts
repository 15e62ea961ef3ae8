import { globSync, readFileSync } from "node:fs"
import { expect, test } from "vitest"
import {
  explanationOf,
  invariantGroups,
  invariantTexts,
  randomRunTexts,
  stricterThanSafety
} from "../../../../check/models/table/invariantTexts.ts"
import { stateProperties, stepProperties } from "../../../../check/models/raft/Properties.ts"
import { layerOf } from "../../../../check/models/compare/Layer.ts"
import { loadModels } from "../../../../check/models/table/load.ts"

test("exactly the properties of all models have a sentence, each in one group", () => {
  const checked = new Set(loadModels().flatMap((spec) => layerOf(spec).model.properties.map(({ name }) => name)))
  expect(Object.values(invariantGroups).flatMap(Object.keys).sort()).toEqual([...checked].sort())
})

test("exactly the further properties that a random run can name have a sentence for random runs", () => {
  // Any capitalized word in quotes counts as a property, unless it names an action, a message or no violation.
  const literals = globSync(`${import.meta.dirname}/../../../../check/runs/fuzz/*.ts`)
    .flatMap((file) => readFileSync(file, "utf8").match(/(?<=")[A-Z][a-z]\w*(?=")/g) ?? [])
    .filter((word) => !/(Action|Request|Response)$|^(Exception|Richness|LinearizabilityUndecided)$/.test(word))
  const named = new Set([...literals, ...[...stateProperties, ...stepProperties].map(({ name }) => name)])
  expect([...named].filter((name) => !(name in invariantTexts)).sort()).toEqual(Object.keys(randomRunTexts).sort())
})

test("each text is one sentence", () => {
  expect(Object.values({ ...invariantTexts, ...randomRunTexts }).filter((text) => !/^[A-Z][^.]+\.$/.test(text)))
    .toEqual([])
})

test("a property that a safe edit can violate has a sentence and a caveat, and a guarantee has no caveat", () => {
  for (const name of [...stricterThanSafety, "VotesAreUpToDate"]) {
    expect(explanationOf(name)).toEqual([
      expect.stringContaining(`${name}: `),
      expect.stringContaining("still be safe")
    ])
  }
  for (const name of ["ElectionSafety", "Linearizability"]) expect(explanationOf(name)).toHaveLength(1)
})
