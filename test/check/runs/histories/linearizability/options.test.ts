// No option makes a procedure wrong. The slow test of the same name compares more histories.
import { test } from "vitest"
import { vocabularies } from "../../../../../check/runs/histories/linearizability/vocabularies.ts"
import { long } from "../../../../support/long.ts"
import { compareChecker, compareProcedures, modelsWithInit } from "./randomOptions.ts"

test.each(modelsWithInit)(
  "each procedure agrees with brute force or declines, for every initial value: %s",
  long,
  (model) => {
    compareProcedures(model, 25, 1)
  }
)

test.each(Object.keys(vocabularies))("the checker agrees with brute force under random options: %s", (model) => {
  compareChecker(model, 20, 1)
})
