// Goal: spec/LogTime.tla and its TypeScript side have the same rules, actions and properties. Method: read the texts.
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { actions, properties } from "../../check/models/kv/LogTime.ts"
import { functions, operators } from "./Correspondence.ts"

const read = (file: string): string => readFileSync(new URL(`../../${file}`, import.meta.url), "utf8")

it("spec/LogTime.tla has the rules of src/kv/LogTime.ts, and the actions and properties of its model", () => {
  const [rules, model, claims] = read("spec/LogTime.tla").split(/\(\* (?:The model|What must hold)/).map(operators)
  const names = (all: ReadonlyArray<{ readonly name: string }>): ReadonlyArray<string> => all.map(({ name }) => name)
  expect(functions(read("src/kv/LogTime.ts"))).toEqual(rules)
  expect(names(model!).filter((name) => name.endsWith("Action"))).toEqual(names(actions))
  expect(names(claims!)).toEqual(names(properties({ rates: [], ttl: 0 })))
})
