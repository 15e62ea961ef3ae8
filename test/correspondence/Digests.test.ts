// Goal: spec/Digests.tla and its TypeScript side name the same rules and actions. Method: read the sources.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { actions } from "../../check/models/raft/Digests.ts"
import * as served from "../../src/shell/digests/Round.ts"
import { operators } from "./Correspondence.ts"

test("the rules of the specification are the served ones, and the model has all of its actions", () => {
  const text = readFileSync(new URL("../../spec/Digests.tla", import.meta.url), "utf8")
  const parts = text.split(/\(\* (?:The rules\.|The servers\.|What must hold\.)/).slice(1)
  const [rules, model] = parts.map((part) => operators(part).map(({ name }) => name))
  expect(rules!.toSorted()).toEqual(Object.keys(served).sort())
  expect(model!.filter((name) => name.endsWith("Action"))).toEqual(actions.map(({ name }) => name))
})
