// Goal: the result names all unproved code around the rules of sessions. Method: new wrappers, by each kind of import.
import { expect, test } from "vitest"
import { uncoveredIn } from "../../../../check/models/proof/uncovered.ts"
import { long } from "../../../support/long.ts"
import { edited } from "./edited.ts"

test("the unproved wrappers are named, and the proved one is not", () => {
  const { around, others, trusted } = uncoveredIn(edited())
  expect(around).toEqual(expect.arrayContaining([
    "src/kv/Machine.ts:mapMachine.expiry",
    "src/replica/machine/hostedMachine.ts:hostedMachine",
    "src/shards/Group.ts:Serve",
    "src/shards/Machine.ts:applyRequest",
    "src/shards/Machine.ts:groupMachine",
    "src/shell/replica/Loop.ts:apply"
  ]))
  expect(trusted).toContain("src/kv/Encoding.ts:requestIn")
  expect(others).toContain("src/shards/Epochs.ts:keepingEpoch")
  expect([...around, ...others, ...trusted]).not.toContain("src/kv/Machine.ts:mapMachine.apply")
})

test.each([
  `import { ExecuteOn as run } from "../../kv/Sessions.ts"\nconst wrapper = () => run()`,
  `import * as S from "../../kv/Sessions.ts"\nconst inner = S.applyOn\nfunction wrapper() { return inner() }`,
  `import { Serve } from "../../shards/Group.ts"\nclass wrapper { run() { Serve() } }`,
  `const wrapper = () => import("../../kv/Sessions.ts")`,
  `const wrapper = (machine) => ({ ...machine, apply: (state) => ({ state }) })`
])("a new wrapper is named: %j", long, (text) => {
  const sources = edited(["src/shell/replica/Loop.ts", "import { Handle } from", `${text}\nimport { Handle } from`])
  expect(uncoveredIn(sources).around).toContain("src/shell/replica/Loop.ts:wrapper")
})
