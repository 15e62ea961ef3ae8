import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { file, markedIds, marksIn, page } from "./storeRules.ts"
import { topics } from "./storeRuleTexts.ts"

test("test/docs/storeRuleTexts.ts explains exactly the ids in the store's comments, each once", () => {
  expect(markedIds).toContain("SKV.OneByOne")
  expect(topics.flatMap(({ rules }) => Object.keys(rules)).toSorted()).toEqual(markedIds.toSorted())
})

test("docs/learn/store-rules.md and the lines in its links are up to date (if not: node test/docs/storeRules.ts)", () => {
  expect(readFileSync(file, "utf8")).toBe(page)
})

test("an id with any prefix is found in a comment, with its line and its definition, and a type is no id", () => {
  const code = [
    "/** Opens it (New.Above). */",
    "export const Open = (table: Table.Table) => {",
    "  // New.Inside: not `Table.Key`.",
    "}",
    "export const Close = 0"
  ]
  expect(marksIn("a.ts", code.join("\n"))).toEqual([
    { id: "New.Above", path: "a.ts", line: 1, definition: "Open" },
    { id: "New.Inside", path: "a.ts", line: 3, definition: "Open" }
  ])
})
