// Goal: whoever follows a reference of a page or a comment arrives. Method: find references in the texts, and look.
import { existsSync, globSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, expect, test } from "vitest"
import { helpNotes } from "../../cli/helpNotes.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { root, texts, thisProject } from "./dangling.ts"
import { guideOf, parts } from "./parts.ts"
import { findDangling } from "./References.ts"
import type { Project } from "./References.ts"

let project: Project
beforeAll(async () => {
  project = await thisProject()
})

test("what pages and comments refer to is there", () => {
  expect(texts.length).toBeGreaterThan(500)
  expect(texts.flatMap(findDangling(project))).toEqual([])
})

test("a reference to what isn't there is noticed, with its line", () => {
  const folder = temporaryDirectory()
  const page = [
    "# A page",
    "## One's `own` heading",
    "[right](#ones-own-heading) [wrong](#another)",
    "[right](b.ts) [wrong](c.md) [right](b.ts#L2) [wrong](b.ts#L3)",
    "`src/b.ts` `src/*.ts` `src/c.ts`, b.ts, c.ts, ./mine.ts",
    "`lockstep explore election --workers 2`, `lockstep explore --wrong`, `lockstep wrong`",
    "```",
    "npm run just -- test",
    "npm run just wrong",
    "```"
  ]
  writeFileSync(join(folder, "a.md"), page.join("\n"))
  writeFileSync(join(folder, "b.ts"), '// See a.md and docs/a.md#another.\nconst path = "src/wrong.ts"\n')
  const find = findDangling({ ...project, root: folder, files: ["a.md", "b.ts", "src/b.ts"] })
  expect([...find("a.md"), ...find("b.ts")].map(({ line, reference }) => `${line}: ${reference}`)).toEqual([
    "3: #another",
    "4: c.md",
    "4: b.ts#L3",
    "5: src/c.ts",
    "5: c.ts",
    "6: `lockstep explore --wrong",
    "6: `lockstep wrong",
    "9: run just wrong",
    "1: docs/a.md#another"
  ])
})

test("docs/README.md lists every page, and tla.md every module", () => {
  const missing = (page: string, names: ReadonlyArray<string>) => {
    const text = readFileSync(join(root, page), "utf8")
    return names.filter((name) => !text.includes(name))
  }
  expect(missing("docs/README.md", globSync("*/*.md", { cwd: join(root, "docs") }))).toEqual([])
  const guide = readFileSync(join(root, "docs/learn/tla.md"), "utf8").split(/^## /m).find((part) =>
    part.startsWith("Reading order")
  )!
  const modules = Array.from(guide.matchAll(/^\| ([A-Z][^|]+) \|/gm), ([, names]) => names!.split(", ")).flat().sort()
  expect(modules).toEqual(
    readdirSync(join(root, "spec")).filter((name) => name.endsWith(".tla")).map((name) => name.slice(0, -4)).sort()
  )
})

test("architecture.md links to the guide of each part, and the guides name every directory", () => {
  const read = (page: string) => readFileSync(join(root, page), "utf8")
  const architecture = read("docs/internals/architecture.md")
  expect(Object.keys(parts).map(guideOf).filter((guide) => !architecture.includes(`(../../${guide})`))).toEqual([])
  const tops = ["src", "src/shell", "check", "check/tools", "check/models", "check/playground", "check/runs"]
  const unnamed = tops.flatMap((top) => {
    const text = architecture + (existsSync(join(root, top, "README.md")) ? read(`${top}/README.md`) : "")
    return readdirSync(join(root, top), { withFileTypes: true })
      .filter((one) => one.isDirectory() && !new RegExp(`\`(${top}/)?${one.name}[/\`]`).test(text))
      .map(({ name }) => `${top}/${name}`)
  })
  expect(unnamed).toEqual([])
})

test("docs/reference/commands.md lists every command", () => {
  const page = readFileSync(join(root, "docs/reference/commands.md"), "utf8")
  expect([...project.flags.keys()].filter((name) => !page.includes(`\`${name.split(" ")[0]}\``))).toEqual([])
})

test("the notes of --help belong to commands, and name only flags and paths that exist", () => {
  expect(Object.keys(helpNotes).filter((name) => !project.flags.has(name))).toEqual([])
  const folder = temporaryDirectory()
  const page = Object.entries(helpNotes).flatMap(([name, notes]) => [
    notes,
    ...Array.from(notes.replaceAll(/`.*?`/g, "").matchAll(/--[a-z-]+/g), ([flag]) => `lockstep ${name} ${flag}`)
  ])
  writeFileSync(join(folder, "notes.md"), page.join("\n"))
  expect(findDangling({ ...project, root: folder })("notes.md")).toEqual([])
})
