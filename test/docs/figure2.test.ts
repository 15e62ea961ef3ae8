import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { file, page } from "./figure2.ts"

test("docs/learn/figure-2.md and the lines in its links are up to date (if not: node test/docs/figure2.ts)", () => {
  expect(readFileSync(file, "utf8")).toBe(page)
})

test("a link to a rule inside a function leads to the rule's own line", () => {
  const section = page.slice(page.indexOf("**AE5.**"))
  const targets = [...section.matchAll(/\[(?:`HandleAppendEntriesRequest`|TLA\+)\]\((.+?)#L(\d+)\)/g)]
    .map(([, path, line]) => readFileSync(join(file, "..", path!), "utf8").split("\n")[Number(line) - 1])
  expect(targets).toEqual([expect.stringContaining("// Fig2.AE5"), expect.stringContaining("\\* Fig2.AE5")])
})
