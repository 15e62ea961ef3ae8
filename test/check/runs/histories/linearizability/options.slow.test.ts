// No option makes a procedure wrong: the quick test of the same name, with more histories.
import { test } from "vitest"
import { vocabularies } from "../../../../../check/runs/histories/linearizability/vocabularies.ts"
import { compareChecker, compareProcedures, modelsWithInit } from "./randomOptions.ts"

test.each(modelsWithInit)(
  "each procedure agrees with brute force or declines, for every initial value: %s",
  (model) => {
    compareProcedures(model, 500, 2)
  }
)

test.each(Object.keys(vocabularies))("the checker agrees with brute force under random options: %s", (model) => {
  compareChecker(model, 400, 2)
})
