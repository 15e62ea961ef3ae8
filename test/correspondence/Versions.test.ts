// Goal: spec/Versions.tla and its TypeScript side name the same rules, actions and properties. Method: read the sources.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { properties, serverActions, versionActions } from "../../check/models/kv/Versions.ts"
import * as served from "../../src/replica/machine/Versions.ts"
import { operators } from "./Correspondence.ts"

const namesOf = (definitions: ReadonlyArray<{ readonly name: string }>): ReadonlyArray<string> =>
  definitions.map(({ name }) => name)

test("the rules of the specification are the served ones, and the model has all actions and properties", () => {
  const text = readFileSync(new URL("../../spec/Versions.tla", import.meta.url), "utf8")
  const parts = text.split(/\(\* (?:The rules\.|The group\.|What must hold\.)/).slice(1)
  const [rules, model, claims] = parts.map((part) => namesOf(operators(part)))
  expect(rules!.toSorted()).toEqual(Object.keys(served).sort())
  expect(model!.filter((name) => name.endsWith("Action"))).toEqual(namesOf([...serverActions, ...versionActions]))
  expect(claims).toEqual(namesOf(properties))
})
