// The site as the command writes it, from files and from a web server.
import { globSync, readFileSync } from "node:fs"
import { readFile } from "node:fs/promises"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import type { Page } from "playwright-core"
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { waitLimitMs } from "../../../../check/tools/support/timeLimits.ts"
import { findChromium, goToDrawn, openChromium } from "../../../support/Chromium.ts"
import { main } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const chromium = findChromium()
const docs = join(import.meta.dirname, "../../../../docs")
const pages = globSync("*/*.md", { cwd: docs }).toSorted().map((name) => ({
  path: name.replace(/md$/, "html"),
  drawings: readFileSync(join(docs, name), "utf8").match(/^ *```(mermaid|text)$/gm)?.length ?? 0,
  diagrams: readFileSync(join(docs, name), "utf8").match(/^ *```mermaid/gm)?.length ?? 0
}))

/** Runs in the page. For each drawing: whether labels overlap, the pixels cut off, and its smallest font on screen. */
const measureDrawings = `(() => {
  for (const answer of document.querySelectorAll("main details")) answer.open = true
  return Array.from(document.querySelectorAll(".code.text:not(:has(figcaption)) pre, .mermaid"), (block) => {
    const svg = block.querySelector("svg")
    const frame = (svg ?? block).getBoundingClientRect()
    const texts = svg ? Array.from(svg.querySelectorAll("text, p")).filter((text) => text.textContent.trim()) : [block]
    const boxes = texts.map((text) => text.getBoundingClientRect())
    const outside = boxes.flatMap(({ left, right }) => [frame.left - left, right - frame.right])
    const scale = svg ? frame.width / svg.viewBox.baseVal.width : 1
    const covers = (a, b) => Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > 4
    return {
      overlaps: boxes.some((a, n) => boxes.slice(0, n).some((b) => covers(a, b))),
      text: texts[0].textContent,
      cut: Math.max(block.scrollWidth - block.clientWidth, -frame.left, frame.right - innerWidth, ...outside),
      fontSize: scale * Math.min(...texts.map((text) => parseFloat(getComputedStyle(text).fontSize)))
    }
  })
})()`

describe.skipIf(chromium === undefined)("the site (needs Chromium)", () => {
  const directory = temporaryDirectory()
  const server = createServer((request, response) =>
    void readFile(join(directory, request.url!)).then(
      (content) => response.setHeader("content-type", `text/${request.url!.split(".").at(-1)}`).end(content),
      () => response.writeHead(request.url === "/favicon.ico" ? 204 : 404).end()
    )
  )
  const bases = { file: `${pathToFileURL(directory).href}/`, http: "" }
  const problems: Array<string> = []
  let browser: Awaited<ReturnType<typeof openChromium>>
  let page: Page

  /** Runs `lockstep playground`, and returns the URL of the file to open. */
  const playground = (...args: ReadonlyArray<string>): string => {
    const env = { ...process.env, BROWSER: "true", TMPDIR: directory }
    const { stdout } = spawnSync(process.execPath, [main(), "playground", "--json", ...args], { encoding: "utf8", env })
    return pathToFileURL(JSON.parse(stdout).file).href
  }
  const paragraph = (): Promise<string> => page.locator(".lesson-text").innerText()

  beforeAll(async () => {
    playground("--site", join(directory, "class/raft"))
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve))
    bases.http = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
    browser = await openChromium(chromium!)
    browser.context.setDefaultTimeout(waitLimitMs())
  })
  beforeEach(async () => {
    page = await browser.context.newPage()
    page.on("pageerror", (error) => problems.push(error.message))
    page.on("console", (message) => void (message.type() === "error" && problems.push(message.text())))
    page.on("request", (request) => {
      if (![bases.file, bases.http, "blob:"].some((base) => request.url().startsWith(base)))
        problems.push(request.url())
    })
  })
  afterEach(async () => {
    await page.close()
    expect(problems.splice(0)).toEqual([])
  })
  afterAll(async () => {
    await browser.close()
    server.close()
  })

  it.each(["file", "http"] as const)("leads from a lesson to its chapter and back, over %s", async (scheme) => {
    await goToDrawn(page, `${bases[scheme]}class/raft/playground.html#snapshots`)
    const first = await paragraph()
    await page.click(".lesson-next")
    await expect.poll(paragraph, { timeout: waitLimitMs() }).not.toBe(first)
    const second = await paragraph()
    const ways = [
      [() => page.goBack(), second],
      [() => page.click("header a.button"), second],
      [() => page.click("main a[href$='playground.html#snapshots']"), first]
    ] as const
    for (const [goBack, expected] of ways) {
      await page.getByRole("link", { name: "Chapter 4" }).click()
      await page.waitForURL("**/class/raft/learn/4-snapshots.html#*")
      expect(await page.innerText("h2:target")).toBe("Compacting the log")
      await goBack()
      await page.waitForSelector("html[data-ready] .lesson-text")
      expect(await paragraph()).toBe(expected)
    }
  })

  it("opens the chapter in a new tab when the student has taken steps in a challenge", async () => {
    await goToDrawn(page, `${bases.file}class/raft/playground.html#no-leader`)
    expect(await page.getAttribute(".lesson-manual", "target")).toBeNull()
    await page.getByRole("button", { name: "Solution" }).click()
    await page.click(".lesson-next")
    const [tab] = await Promise.all([page.waitForEvent("popup"), page.click(".lesson-manual[target]")])
    await tab.waitForURL("**/learn/1-elections.html#split-votes-and-timeouts")
    await tab.close()
  })

  it("is what --lesson opens", async () => {
    await goToDrawn(page, playground("--lesson", "joint-consensus"))
    await page.getByRole("link", { name: "Chapter 5" }).click()
    await page.waitForURL("**/learn/5-membership.html#joint-consensus")
    expect(await page.innerText("h1")).toContain("Membership")
  })

  it.each(["file", "http"] as const)(
    "opens on the course, or on a section of the contents, over %s",
    async (scheme) => {
      await page.goto(`${bases[scheme]}class/raft/index.html`)
      await page.waitForURL("**/class/raft/learn/raft-from-the-start.html")
      await page.goto(`${bases[scheme]}class/raft/index.html#run`)
      await page.waitForURL("**/class/raft/contents.html#run")
      expect(await page.innerText("h2:target")).toBe("Run")
    }
  )

  const course = pages.filter(({ drawings, path }) => path.startsWith("learn/") && drawings > 0)
  it.each(course.flatMap((one) => [390, 1400].map((width) => ({ ...one, width }))))(
    "shows the $drawings drawings of $path whole and readable at $width pixels",
    async ({ diagrams, drawings, path, width }) => {
      await page.setViewportSize({ width, height: 800 })
      await page.goto(`${bases.file}class/raft/${path}`)
      if (diagrams > 0) await page.waitForSelector("html[data-ready]")
      const measured = await page.evaluate<Array<{ cut: number; fontSize: number; overlaps: boolean }>>(measureDrawings)
      expect(measured).toHaveLength(drawings)
      expect(measured.filter(({ cut, fontSize, overlaps }) => overlaps || !(cut < 1 && fontSize >= 12))).toEqual([])
    }
  )

  it("draws the diagrams again in light colours when the system turns dark", async () => {
    const { path } = course.find(({ diagrams }) => diagrams > 0)!
    const colours = () =>
      page.evaluate(`Array.from(document.querySelectorAll(".mermaid > svg"), (svg) => getComputedStyle(svg).fill)`)
    await page.emulateMedia({ colorScheme: "dark" })
    await goToDrawn(page, `${bases.file}class/raft/${path}`)
    const dark = await colours()
    await page.emulateMedia({ colorScheme: "light" })
    await page.reload()
    await page.waitForSelector("html[data-ready]")
    expect(await colours()).not.toEqual(dark)
    await page.emulateMedia({ colorScheme: "dark" })
    await expect.poll(colours, { timeout: waitLimitMs() }).toEqual(dark)
  })

  it.each(pages)("draws the $diagrams diagrams of $path, and fits a phone", async ({ diagrams, path }) => {
    await page.setViewportSize({ width: 375, height: 700 })
    await page.goto(`${bases.file}class/raft/${path}`)
    if (diagrams > 0) await page.waitForSelector("html[data-ready]")
    expect(await page.locator(".mermaid > svg").count()).toBe(diagrams)
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(375)
  })
})
