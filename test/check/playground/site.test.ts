import { globSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { lessonIds } from "../../../check/playground/lessonIds.ts"
import { chapterOf, lessonName } from "../../../check/playground/lessonNames.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { playgroundData, playgroundPage } from "../../../check/playground/playgroundPage.ts"
import { site } from "../../../check/playground/site.ts"

const { files, problems } = await site()
const base = "https://host.example/class/raft/"
const pages = [...files.keys()].filter((path) => path.endsWith(".html") && path !== "playground.html")

const attributes = (path: string, names: string): ReadonlyArray<string> =>
  Array.from(String(files.get(path)).matchAll(new RegExp(`<\\w+[^<>]* (?:${names})="([^"]*)"`, "g")), ([, v]) => v!)

const anchors = new Map(pages.map((path) => [path, new Set(attributes(path, "id"))]))
anchors.set("playground.html", new Set(lessonIds().map(lessonName)))

const resolves = (page: string, href: string): boolean => {
  const url = new URL(href, base + page)
  const path = decodeURIComponent(url.origin + url.pathname).replace(base, "")
  return files.has(path) && (url.hash === "" || anchors.get(path)?.has(decodeURIComponent(url.hash.slice(1))) === true)
}

test("the site has each page of the manual", () => {
  const names = globSync("*/**/*.md", { cwd: join(import.meta.dirname, "../../../docs") })
  expect(pages).toEqual(expect.arrayContaining(["index.html", ...names.map((name) => name.replace(/md$/, "html"))]))
})

test("each link, anchor and asset resolves under a sub-path", () => {
  expect(problems).toEqual([])
  const links = pages.flatMap((page) =>
    [...attributes(page, "href").filter((href) => !/^(https?|data):/.test(href)), ...attributes(page, "src")]
      .filter((href) => !/^#L\d+$/.test(href))
      .map((href) => ({ page, href }))
  )
  expect(links.length).toBeGreaterThan(1000)
  expect(links.filter(({ href, page }) => !resolves(page, href))).toEqual([])
})

test.each(["gone.html", "#gone", "/index.html", "../playground.html#gone", "../source/src/raft/Raft.ts.html#L9999"])(
  "the dead link %s is noticed",
  (href) => expect(resolves("learn/1-elections.html", href)).toBe(false)
)

test("each lesson has a chapter that links back to it", () => {
  const linksBack = (id: string): boolean =>
    attributes(`learn/${chapterOf(id)}.html`, "href").includes(`../playground.html#${lessonName(id)}`)
  expect(lessonIds().filter((id) => !linksBack(id))).toEqual([])
})

test("each lesson names a section of its chapter", async () => {
  const parts = Object.entries((await playgroundData()).lessons).map(([id, text]) => parseLesson(id, text))
  const links = parts.map(({ id, section }) => `learn/${chapterOf(id)}.html#${section}`)
  expect(links.filter((href) => !resolves("playground.html", href))).toEqual([])
})

test("only the playground of the site links to the manual", async () => {
  expect(files.get("playground.html")).toContain('<script id="manual"')
  expect(await playgroundPage()).not.toContain('<script id="manual"')
})
