// Goal: spec/Epochs.tla and its TypeScript side name the same rules, actions and properties. Method: read the sources.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { clientActions, properties, restoreAction } from "../../check/models/shards/Epochs.ts"
import { functions, operators } from "./Correspondence.ts"

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8")
const namesOf = (definitions: ReadonlyArray<{ readonly name: string }>): ReadonlyArray<string> =>
  definitions.map(({ name }) => name)

test("each rule of the specification is a served function, and the model has all actions and properties", () => {
  const [model, claims] = read("spec/Epochs.tla").split("(* What must hold.").map((part) => namesOf(operators(part)))
  const rules = namesOf([read("spec/EpochRules.tla"), read("spec/ShardEpochs.tla")].flatMap(operators))
  const files = ["src/kv/Epochs.ts", "src/shards/Epochs.ts", "src/shards/Machine.ts"]
  const served = namesOf(files.flatMap((file) => functions(read(file))))
  // `keepingEpoch` has a type parameter with a bound, and the other is a value.
  expect(rules.filter((name) => !served.includes(name))).toEqual(["numbersPerMs", "keepingEpoch"])
  expect(model!.filter((name) => name.endsWith("Action"))).toEqual(namesOf([...clientActions, restoreAction(1)]))
  expect(claims).toEqual(namesOf(properties))
})
