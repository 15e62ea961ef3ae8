// Goal: the configurations in spec check every property of their layers.
import { readdirSync } from "node:fs"
import { expect, test } from "vitest"
import { layerOf } from "../../../check/models/compare/Layer.ts"
import { specDirectory } from "../../../check/models/table/load.ts"
import { configurationOf, readyModels } from "./readyModels.ts"

const checkedIn = (cfg: string): ReadonlyArray<string> => cfg.slice(cfg.indexOf("\nINVARIANTS")).trim().split(/\s+/)

test("every configuration in spec is tested", () => {
  const files = readdirSync(specDirectory).filter((name) => name.endsWith(".cfg"))
  expect(files.sort()).toEqual(Object.keys(readyModels).map((module) => `${module}.cfg`).sort())
})

test.for(Object.entries(readyModels))("%s.cfg lists the invariants and properties of its layer", ([name, spec]) => {
  const { model, module } = layerOf(spec)
  const listed = checkedIn(configurationOf(name))
  expect(listed).toEqual(checkedIn(module.cfg))
  expect(listed).toEqual(expect.arrayContaining(model.properties.map((property) => property.name)))
})
