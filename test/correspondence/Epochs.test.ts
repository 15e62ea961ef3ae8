// Goal: spec/Epochs.tla and its TypeScript side name the same rules, actions and properties. Method: read the sources.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { clientActions, properties, restoreAction } from "../../check/models/shards/Epochs.ts"
import { functions, operators } from "./Correspondence.ts"

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8")
const namesOf = (definitions: ReadonlyArray<{ readonly name: string }>): ReadonlyArray<string> =>
  definitions.map(({ name }) => name)

test("each rule of the specification is a served function, and the model has all actions and properties", () => {
  const parts = read("spec/Epochs.tla").split(/\(\* (?:The rules\.|One client|What must hold\.)/).slice(1)
  const [rules, model, claims] = parts.map((part) => namesOf(operators(part)))
  const served = namesOf(["src/kv/Epochs.ts", "src/shards/Epochs.ts"].flatMap((file) => functions(read(file))))
  // A value; and `joined` of the chunks that `partsOf` makes.
  expect(rules!.filter((name) => !served.includes(name))).toEqual(["InitState", "Migrated"])
  expect(model!.filter((name) => name.endsWith("Action"))).toEqual(namesOf([...clientActions, restoreAction(1)]))
  expect(claims).toEqual(namesOf(properties))
})
