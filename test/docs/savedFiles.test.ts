// Goal: a reader on GitHub, which hides a block's header, learns the name of each file to save.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { blocksOf, pages, root } from "./Page.ts"

test("the paragraph before a file to save names that file", () => {
  const files = pages.flatMap(blocksOf)
    .filter(({ info, language }) => language !== "diff" && /^(\/tmp\/)?[\w-]+\.\w+$/.test(info))
  expect(files).not.toEqual([])
  const unnamed = files.filter(({ info, line, page }) => {
    const before = readFileSync(join(root, page), "utf8").split("\n").slice(0, line - 2).join("\n")
    return !before.trimEnd().split("\n\n").at(-1)!.includes(`\`${info}\``)
  })
  expect(unnamed.map(({ info, page }) => `${page}: ${info}`)).toEqual([])
})
