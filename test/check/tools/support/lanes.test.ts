// Goal: lanes and solvers follow the cores and the memory. Method: the rule on a table of machines.
import { totalmem } from "node:os"
import { expect, onTestFinished, test, vi } from "vitest"
import { lanesOf, solversOf, thisMachine } from "../../../../check/tools/support/lanes.ts"

const gibibyte = 2 ** 30

test.each([
  { cores: 1, gibibytes: 64, lanes: 1, large: 1 },
  { cores: 2, gibibytes: 1, lanes: 2, large: 2 },
  { cores: 2, gibibytes: 64, lanes: 2, large: 2 },
  { cores: 4, gibibytes: 16, lanes: 4, large: 2 },
  { cores: 8, gibibytes: 7, lanes: 3, large: 2 },
  // Machines with 8 and 16 GiB report this much.
  { cores: 4, gibibytes: 7.6, lanes: 4, large: 2 },
  { cores: 8, gibibytes: 15.3, lanes: 8, large: 2 },
  { cores: 8, gibibytes: 16, lanes: 8, large: 2 },
  { cores: 64, gibibytes: 4, lanes: 2, large: 2 },
  { cores: 64, gibibytes: 256, lanes: 64, large: 2 }
])("$cores cores and $gibibytes GiB have $lanes lanes", ({ cores, gibibytes, lanes, large }) => {
  const machine = { cores, memoryBytes: gibibytes * gibibyte }
  expect([lanesOf(machine), lanesOf(machine, true)]).toEqual([lanes, large])
})

test("a proof has a solver for each whole or partial lane, and at most four", () => {
  expect([0.5, 1, 1.5, 2, 4, 32].map(solversOf)).toEqual([1, 1, 2, 2, 4, 4])
})

test.each([
  { limit: 2 ** 20, memoryBytes: 2 ** 20 },
  { limit: 0, memoryBytes: totalmem() },
  { limit: 2 ** 64, memoryBytes: totalmem() }
])("a container's limit of $limit bytes counts only if it is below the machine's memory", ({ limit, memoryBytes }) => {
  const spy = vi.spyOn(process, "constrainedMemory").mockReturnValue(limit)
  onTestFinished(() => spy.mockRestore())
  expect(thisMachine().memoryBytes).toBe(memoryBytes)
})
