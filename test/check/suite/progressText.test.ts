// Goal: a line of progress does not look like a failure.
import { expect, test } from "vitest"
import { tlcProgress } from "../../../check/suite/rows/progressText.ts"

test("TLC's progress has no count before the first state", () => {
  expect(tlcProgress("election", 0)).toBe("the model checker TLC on election")
  expect(tlcProgress("election", 1234)).toBe("the model checker TLC on election: 1,234 states")
})
