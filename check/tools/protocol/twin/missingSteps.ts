import type { Gap } from "../finding/index.ts"

/** The gap in a pass if these actions have steps that only a lookup by value has enabled. */
export const missingSteps = (actions: ReadonlyArray<string>): Gap => ({
  reason: `in plain Node, the code lacks steps of ${actions.join(", ")}: pass the records through same()`
})
