// Goal: an interrupted zoo reports no result that it did not obtain.
import { expect, test } from "vitest"
import { source } from "../../../check/zoo/mutants/Workshop.ts"
import { runZoo } from "../../../check/zoo/Zoo.ts"

test.each(
  [
    ["runtime", "src/client/Clerk.ts"],
    ["fuzz", "src/kv/Locks.ts"],
    ["disk", "src/shell/storage/FileLog.ts"]
  ] as const
)("an interrupt of the detector %s leaves the mutant undecided", async (column, file) => {
  const from = source(file)
  const edits = [{ file, from, to: `process.emit("SIGINT")\n${from}` }]
  const mutants = [{ id: "Z1", rule: "", title: "no bug", edits, expected: [] }]
  const { faults, undecided } = await runZoo({ scope: "check", withTlc: false, withControl: false, mutants })
  expect(faults).toEqual([])
  expect(undecided).toEqual([`whether Z1 is killed (no bug); ${column}: interrupted`])
})

test("an interrupted zoo lists no property as never violated", async () => {
  const { interrupted, properties } = await runZoo({ scope: "check", withTlc: false, signal: AbortSignal.abort() })
  expect({ interrupted, properties }).toEqual({ interrupted: true, properties: [] })
})
