// Goal: the quick tier notices a new property that has no mutant. Method: read what the pairs are expected to violate.
import { expect, test } from "vitest"
import { inCheck, mutants } from "../../../check/zoo/mutants/mutants.ts"
import { gated } from "../../../check/zoo/Zoo.ts"

test.each(["check", "deep"] as const)("each property of the scope %s has a pair that must violate it", (scope) => {
  const pairs = mutants.filter(({ id, spec }) => spec !== undefined && (scope === "deep" || inCheck.includes(id)))
  const violated = pairs.flatMap(({ expected }) => expected.map(({ name }) => name))
  expect(gated(scope)).toContain("ElectionSafety")
  expect(gated(scope).filter((name) => !violated.includes(name))).toEqual([])
})
