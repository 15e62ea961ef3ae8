// Goal: the defect of a task is a violation at every level of the simulation. Method: a mutant for each level.
import { expect, it } from "vitest"
import type { RuntimeFuzzResult } from "../../../../check/runs/simulation/replicas/Fuzz.ts"
import { deadTaskMutants } from "./deadTaskMutants.ts"
import { runMutated } from "./runMutated.ts"

it.each(Object.entries(deadTaskMutants))(
  "the level %s reports a dead task",
  { timeout: 600_000 },
  (level, { edits, task }) => {
    const { failure } = runMutated(level, edits, new URL("levelBatch.ts", import.meta.url), level) as RuntimeFuzzResult
    expect(failure).toMatchObject({ property: "Exception", isReproducible: true })
    expect(failure?.detail).toContain(`the task "${task}" has stopped after an internal error: TypeError: a bug`)
  }
)
