// Goal: spec/Watch.tla and its TypeScript side name the same rules and actions. Method: read the sources.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { groupActions, serverActions } from "../../check/models/shards/Watch.ts"
import * as served from "../../src/shards/Watch.ts"
import { operators } from "./Correspondence.ts"

test("the rules of the specification are the served ones, and the model has all of its actions", () => {
  const text = readFileSync(new URL("../../spec/Watch.tla", import.meta.url), "utf8")
  const parts = text.split(/\(\* (?:The rules\.|The cluster and the client\.|What must hold\.)/).slice(1)
  const [rules, model] = parts.map((part) => operators(part).map(({ name }) => name))
  expect(rules!.toSorted()).toEqual(Object.keys(served).sort())
  expect(model!.filter((name) => name.endsWith("Action"))).toEqual(
    [...groupActions, ...serverActions].map(({ name }) => name)
  )
})
