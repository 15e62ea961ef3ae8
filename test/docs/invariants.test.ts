import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { file, page } from "./invariants.ts"

test("docs/check/invariants.md is up to date (if not: node test/docs/invariants.ts)", () => {
  expect(readFileSync(file, "utf8")).toBe(page)
})
