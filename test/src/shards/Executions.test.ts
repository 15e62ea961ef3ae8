// Goal: clients see one map, whatever becomes of groups, their servers and what is under way. Method: random executions, which must
// be rich; that they notice mistakes the zoo shows.
import { expect, it } from "vitest"
import { execute, noRichness } from "../../../check/models/shards/Executions.ts"

it("groups answer as a single map does, and shards arrive as they were", () => {
  const rich = noRichness()
  expect(execute(Array.from({ length: 100 }, (_, n) => n), rich)).toBeUndefined()
  expect(rich.moves).toBeGreaterThan(100)
  expect(rich.answers).toBeGreaterThan(1000)
  expect(rich.ahead).toBeGreaterThan(100)
})
