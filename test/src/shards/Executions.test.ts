// Goal: clients see one key-value store, whatever happens to groups, servers and messages. Method: random executions,
// which must contain enough migrations and replies. The zoo shows that they detect bugs.
import { expect, it } from "vitest"
import { execute, noRichness } from "../../../check/models/shards/Executions.ts"

it("sharded groups reply as a single store does, and shards migrate unchanged", () => {
  const rich = noRichness()
  expect(execute(Array.from({ length: 100 }, (_, n) => n), rich)).toBeUndefined()
  expect(rich.moves).toBeGreaterThan(100)
  expect(rich.answers).toBeGreaterThan(1000)
  expect(rich.ahead).toBeGreaterThan(100)
})
