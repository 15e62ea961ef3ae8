import { expect, test } from "vitest"
import { invariantGroups, invariantTexts } from "../../../../check/models/table/invariantTexts.ts"
import { layerOf } from "../../../../check/models/compare/Layer.ts"
import { loadModels } from "../../../../check/models/table/load.ts"

test("exactly the properties of all models have a sentence, each in one group", () => {
  const checked = new Set(loadModels().flatMap((spec) => layerOf(spec).model.properties.map(({ name }) => name)))
  expect(Object.values(invariantGroups).flatMap(Object.keys).sort()).toEqual([...checked].sort())
})

test("each text is one sentence", () => {
  expect(Object.values(invariantTexts).filter((text) => !/^[A-Z][^.]+\.$/.test(text))).toEqual([])
})
