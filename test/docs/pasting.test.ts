// Goal: the commands of every page can be pasted into zsh. At its prompt, zsh takes `#` for an argument, and it does not
// split a variable into words.
import { globSync } from "node:fs"
import { expect, test } from "vitest"
import { blocksIn, blocksOf, root } from "./Page.ts"

const isCommand = (language, line) => language === "sh" || /^(\$ )?(lockstep|np[mx]) /.test(line)
const hasComment = (line) => /(^|\s)#/.test(line.replace(/'[^']*'|"[^"]*"/g, "_"))
const holdsWords = (line) => /^\w+="[^"]* [^"]*"$/.test(line)

const unpastable = (blocks) =>
  blocks.flatMap(({ language, page, text }) =>
    text.split("\n").filter((line) => isCommand(language, line) && (hasComment(line) || holdsWords(line)))
      .map((line) => `${page}: ${line}`)
  )

test("no command on a page has a comment, and no variable holds several words", () => {
  const pages = globSync(["*.md", "{bench,check,cli,docs,examples,spec,src,test}/**/*.md"], { cwd: root })
  expect(pages).toContain("README.md")
  expect(unpastable(pages.flatMap(blocksOf))).toEqual([])
})

test("both mistakes are noticed, and a quoted # is allowed", () => {
  const page = "```sh\nls # all\nsed '/ # a/d'\nflags=\"-a -l\"\n```\n\n```text\nnpm test # quick\n# output\n```\n"
  expect(unpastable(blocksIn("a.md", page))).toEqual([
    "a.md: ls # all",
    'a.md: flags="-a -l"',
    "a.md: npm test # quick"
  ])
})
