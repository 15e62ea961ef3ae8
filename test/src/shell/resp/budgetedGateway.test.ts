// Goal: values that commands read or make stay below the ceiling, and leave nothing in the budget.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { notDone } from "../../../../src/client/Gateway.ts"
import { isOverBudget, ReadMeter } from "../../../../src/client/Servers.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import { withBudgetedReads, withBudgetedWrites } from "../../../../src/shell/resp/budgetedGateway.ts"
import { MemoryGateway } from "./fakes.ts"

const smallBudget = (): ByteBudget => new ByteBudget(1000, { heapBytes: 4500, smallBytes: 10 })

/** Fetches so many values of 100 bytes in each round, without time for a retry. */
const fetchValues = (budget: ByteBudget, ...rounds: ReadonlyArray<number>): string => {
  const read = () =>
    ReadMeter.use((meter) =>
      rounds.every((count) => Array.from({ length: count }, () => 100).every(meter!("k")))
        ? Effect.succeed([])
        : Effect.fail(notDone(isOverBudget, { kind: "overBudget" }))
    )
  const gateway = withBudgetedReads({ ...new MemoryGateway().service, read }, budget, () => 0, 1)
  return Effect.runSync(
    Effect.match(gateway.read(["k"]), { onSuccess: () => "done", onFailure: ({ message }) => message })
  )
}

test("a read may use the heap that the replicas leave, also when it is repeated", () => {
  const budget = smallBudget()
  expect(fetchValues(budget, 50, 50)).toBe("done")
  expect(fetchValues(budget, 51)).toContain("ERR a read of more than 5000 bytes")
  budget.replicas.add(() => 4500)
  expect(fetchValues(budget, 11)).toContain("ERR a read of more than 1000 bytes")
  budget.take(500)
  expect([fetchValues(budget, 10), budget.held]).toEqual([`not done: ${isOverBudget}`, 500])
})

test("the cleanup after a read can still read, and counts nothing", () => {
  const budget = smallBudget()
  let later = (): boolean => false
  const read = () =>
    ReadMeter.useSync((meter) => {
      later = () => meter!("lock")(100)
      return []
    })
  Effect.runSync(withBudgetedReads({ ...new MemoryGateway().service, read }, budget, () => 0, 1).read(["k"]))
  expect([later(), budget.held]).toEqual([true, 0])
})

test("made values are refused at the ceiling, and are released by an interruption", () => {
  const budget = smallBudget()
  const { execute } = withBudgetedWrites(new MemoryGateway(() => Effect.never).service, budget)
  const write = execute({ op: "put", key: "k", value: "v".repeat(3000) })
  const first = Effect.runFork(write)
  expect(Effect.runSync(Effect.flip(write))).toEqual(notDone(isOverBudget, { kind: "overBudget" }))
  first.interruptUnsafe()
  expect(budget.held).toBe(0)
})
