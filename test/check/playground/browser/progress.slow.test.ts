// Goal: a student's progress survives a reload, and a link overrides it, so that a lecturer can check the link.
// Method: click through lessons in Chromium, and reload the tab.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { userOf } from "./user.ts"

const textOf = (page: Page): Promise<string> => page.innerText(".lesson-text")
const choose = (page: Page, id: string): Promise<unknown> => page.selectOption(".lesson-picker select", id)
const chosen = (page: Page): Promise<string> => page.inputValue(".lesson-picker select")
const press = (page: Page, name: string): Promise<void> => page.dispatchEvent(`button:has-text("${name}")`, "click")

const marked = (page: Page): Promise<Array<string>> =>
  page.locator(".lesson-picker option", { hasText: "✓" })
    .evaluateAll((options) => options.map((option) => option.getAttribute("value")!))

const reload = async (page: Page): Promise<void> => {
  await page.reload()
  await page.waitForSelector("html[data-ready]", { state: "attached" })
}

describe.skipIf(chromium === undefined)("a student's progress (needs Chromium)", () => {
  const visit = usePlayground()
  const open = async (): Promise<Page> => {
    const page = await visit()
    await page.emulateMedia({ reducedMotion: "reduce" })
    return page
  }
  const finishChapter = async (page: Page): Promise<void> => {
    await choose(page, "13d-truncation-fixed")
    await press(page, "Next")
    await press(page, "Next")
  }

  it("is overridden by the address of a lesson", async () => {
    const page = await open()
    await finishChapter(page)
    await page.goto(`${page.url()}#snapshots`)
    await expect.poll(() => chosen(page), { timeout: 60_000 }).toBe("07a-snapshots")
    await finishChapter(page)
    await reload(page)
    expect(await chosen(page)).toBe("07a-snapshots")
    expect(await chosen(await visit({ lesson: "06a-figure-8" }))).toBe("06a-figure-8")
  })

  it("survives a reload, is overridden by a link, and can be reset", async () => {
    const page = await open()
    const first = await chosen(page)
    await finishChapter(page)
    await choose(page, "13i-old-reply")
    await press(page, "Solution")
    await press(page, "Next")
    expect(await textOf(page)).toContain("Solved")
    await choose(page, "04b-two-leaders")
    await press(page, "Hint")
    while (!(await textOf(page)).includes("Solved")) await page.dispatchEvent(".lesson-hint button", "click")
    const homework = new URL(await (await userOf(page)).link()).hash
    await choose(page, "13c-truncation")
    await press(page, "Next")
    const paragraph = await textOf(page)

    await reload(page)
    expect(await textOf(page)).toBe(paragraph)
    expect(await marked(page)).toEqual(["13d-truncation-fixed", "04b-two-leaders"])

    await page.evaluate((hash) => history.replaceState(null, "", hash), homework)
    await reload(page)
    expect(await chosen(page)).toBe("04b-two-leaders")
    expect(await textOf(page)).toContain("Solved")

    page.once("dialog", (dialog) => void dialog.accept())
    await press(page, "Help")
    await press(page, "Reset progress")
    expect([await chosen(page), await marked(page)]).toEqual([first, []])
  })

  it("starts anew if the storage names an unknown lesson, and lasts for the tab if storage is refused", async () => {
    const page = await open()
    const first = await chosen(page)
    const stored = JSON.stringify({ place: { part: "99z-gone", paragraph: 1 }, finished: 7 })
    await page.evaluate((text) => localStorage.setItem("lockstep-playground-progress", text), stored)
    await reload(page)
    expect(await chosen(page)).toBe(first)

    await page.addInitScript(`Object.defineProperty(window, "localStorage", { get() { throw new Error("denied") } })`)
    await reload(page)
    await finishChapter(page)
    expect(await marked(page)).toEqual(["13d-truncation-fixed"])
  })

  it("is not needed for a link with the run that lesson 6 had in earlier versions", async () => {
    const text = "servers 5\nbatch-bytes 1\nelect s1 by s2 s3\nrestart s1\nelect s1 by s2 s3\nreplicate s1 to s2\n"
    const page = await visit({ hash: await fragmentOf({ text, lesson: "06b-overwrite-a-majority" }) })
    expect(await chosen(page)).toBe("06b-overwrite-a-majority")
    expect(await (await userOf(page)).scenarioText()).toContain("s2 F t2 c0 [t1][t2]")
  })
})
