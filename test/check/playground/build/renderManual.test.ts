import { mkdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { expect, test } from "vitest"
import { Inputs } from "../../../../check/playground/build/manual/Inputs.ts"
import { renderManual } from "../../../../check/playground/build/manual/renderManual.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const lessons = new Map([["01a-a", "First"], ["01b-b", "Second"], ["02a-c-d", "Third"]])

/** Renders a project whose only chapter has this text. */
const render = (markdown: string): ReturnType<typeof renderManual> & { main: string; inputs: Inputs } => {
  const root = temporaryDirectory()
  const files = {
    "docs/README.md": "# Manual",
    "docs/learn/page.md": markdown,
    "src/Rule.ts": "// <b>\n\nexport const UpToDate = 1\n",
    ".ci/README.md": "[Rule](../src/Rule.ts)"
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  const inputs = new Inputs(root)
  const manual = renderManual(inputs, lessons)
  return { ...manual, inputs, main: /<main>(.*)<\/main>/s.exec(manual.texts["learn/page.html"]!)![1]! }
}

const all = (pattern: RegExp, html: string): ReadonlyArray<string> => Array.from(html.matchAll(pattern), (m) => m[1]!)
const targets = (markdown: string): ReadonlyArray<string> => all(/href="([^"]*)"/g, render(markdown).main)

test("headings have GitHub's anchors", () => {
  const headings = ["6. Clients", "A `<key>` & the leader's *log*", "TLA+ or max_bytes?", "Again", "Again", "Über"]
  expect(all(/<h2 id="([^"]*)"/g, render(headings.map((text) => `## ${text}\n`).join("")).main))
    .toEqual(["6-clients", "a-key--the-leaders-log", "tla-or-max_bytes", "again", "again-1", "über"])
})

test.each([
  ["Open the lesson `a`, and `b` is code.", ["a"]],
  ["The lessons `a`, `b` and\n`c-d` continue. `a` is code.", ["a", "b", "c-d"]],
  ["| x |\n|---|\n| **the lesson\t`b`** |", ["b"]],
  ["<details>\n<summary>Answer</summary>\n\nSee the lesson\n`b`.\n\n</details>", ["b"]],
  ["```sh\nlockstep playground --lesson c-d\nlockstep playground --lesson a --html a.html\n```", ["c-d"]]
])("the lessons in %j are links", (markdown, names) => {
  expect(targets(markdown)).toEqual(names.map((name) => `../playground.html#${name}`))
})

test("a lesson's name inside a link stays part of that link", () => {
  expect(targets("[the lesson `a`](../README.md)")).toEqual(["../contents.html"])
})

test("a link to a source leads to a page with its lines", () => {
  const markdown = "[a](../../src/Rule.ts#L2-L3)\n\n```typescript src/Rule.ts#UpToDate\n1\n```"
  expect(targets(markdown)).toEqual(["../source/src/Rule.ts.html#L2", "../source/src/Rule.ts.html#L3"])
  const page = render(markdown).texts["source/src/Rule.ts.html"]!
  expect(all(/id="(L\d+)"/g, page)).toEqual(["L1", "L2", "L3"])
  expect(page).toContain("// &lt;b&gt;")
})

test.each(["../../src/", "../../.ci/README.md"])("the links of %s are followed too", (target) => {
  const { inputs, texts } = render(`[a](${target})`)
  expect(Object.keys(texts)).toContain("source/src/Rule.ts.html")
  expect(Object.keys(texts).filter((path) => path.includes("/."))).toEqual([])
  expect(Object.keys(inputs.stamps)).toContain("src/Rule.ts")
})

test("a block does not show the words of its header that are for tests", () => {
  expect(render("```sh broken violates=VoteOnce\nls\n```").main).not.toMatch(/broken|violates/)
})

test("a missing target is reported, and is not a link", () => {
  const { main, problems } = render("[a](gone.md), [b](../../..) and the lesson `gone`")
  expect(main).not.toContain("<a ")
  expect(problems).toEqual(
    ["docs/learn/gone.md", "..", "the lesson gone"].map((what) => `docs/learn/page.md: ${what} does not exist`)
  )
})
