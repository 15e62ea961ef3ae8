// Goal: spec/Origins.tla and its TypeScript name the same rules, actions and properties. Method: read the sources.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { actions, properties } from "../../check/models/disk/Origins.ts"
import * as served from "../../src/shell/identity/LogOrigin.ts"
import { operators } from "./Correspondence.ts"

const namesOf = (definitions: ReadonlyArray<{ readonly name: string }>): ReadonlyArray<string> =>
  definitions.map(({ name }) => name)

test("the rules of Origins are served, and its model has all actions and properties", () => {
  const text = readFileSync(new URL("../../spec/Origins.tla", import.meta.url), "utf8")
  const parts = text.split(/\(\* (?:The rules\.|The group\.|What must hold\.)/).slice(1)
  const [rules, model, claims] = parts.map((part) => namesOf(operators(part)))
  expect(rules!.toSorted()).toEqual(Object.keys(served).sort())
  expect(model!.filter((name) => name.endsWith("Action"))).toEqual(namesOf(actions))
  expect(claims).toEqual(namesOf(properties({ lists: {}, old: [], founders: [], target: [], patient: false })))
})
