// Goal: a student's progress survives a reload, and a link overrides it, so that a lecturer can check the link.
// Method: click through lessons in Chromium, and reload the tab.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { choose, press, reload, textOf, userOf } from "./user.ts"

const chosen = (page: Page): Promise<string> => page.inputValue(".lesson-picker select")

const marked = (page: Page): Promise<Array<string>> =>
  page.locator(".lesson-picker option", { hasText: "✓" })
    .evaluateAll((options) => options.map((option) => option.getAttribute("value")!))

let visits = 0

/** Loads the page as a new visit does: with this fragment, and with nothing from the tab's history. */
const revisit = async (page: Page, hash = ""): Promise<void> => {
  await page.goto(new URL(`?visit=${++visits}${hash}`, page.url()).href)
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
    await page.goto(new URL("#snapshots", page.url()).href)
    await expect.poll(() => chosen(page), { timeout: 60_000 }).toBe("07a-snapshots")
    await finishChapter(page)
    await revisit(page, "#snapshots")
    expect(await chosen(page)).toBe("07a-snapshots")
    expect(await chosen(await visit({ lesson: "06a-figure-8" }))).toBe("06a-figure-8")
  })

  it("lasts until the next visit, is overridden by a link, and can be reset", async () => {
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

    await revisit(page)
    expect(await textOf(page)).toBe(paragraph)
    expect(await marked(page)).toEqual(["13d-truncation-fixed", "04b-two-leaders"])

    await revisit(page, homework)
    expect(await chosen(page)).toBe("04b-two-leaders")
    expect(await textOf(page)).toContain("Solved")

    page.once("dialog", (dialog) => void dialog.accept())
    await press(page, "Help")
    await press(page, "Reset progress")
    expect([await chosen(page), await marked(page)]).toEqual([first, []])
  })

  it("marks a challenge that is solved by hand after a look at its solution", async () => {
    const page = await open()
    await choose(page, "01c-no-leader")
    await press(page, "Solution")
    await press(page, "Back")
    for (const id of ["s2", "s3", "s1"]) {
      for (let term = 1; term <= 3; term++) await (await userOf(page)).give(`timeout ${id}`)
    }
    expect(await textOf(page)).toContain("Solved")
    expect(await marked(page)).toEqual(["01c-no-leader"])
  })

  it("does not mark a challenge whose solution is replayed, reloaded, extended or linked", async () => {
    const page = await open()
    await choose(page, "01c-no-leader")
    await press(page, "Solution")
    const first = await textOf(page)
    await reload(page)
    expect(await textOf(page)).toBe(first)
    while (!(await textOf(page)).includes("Solved")) await press(page, "Next")
    await reload(page)
    const user = await userOf(page)
    const link = await user.link()
    await press(page, "Start over")
    expect(await page.isDisabled(".lesson-next")).toBe(true)
    await user.follow(link)
    expect(await user.give("timeout s1")).toBe(true)
    expect(await textOf(page)).toContain("Solved")
    expect(await marked(page)).toEqual([])
  })

  it("does not mark the chapter that Back opens at its end", async () => {
    const page = await open()
    await choose(page, "01b-split-vote")
    await press(page, "Back")
    await reload(page)
    expect([await chosen(page), await marked(page)]).toEqual(["01a-election", []])
  })

  it("starts anew if the storage names an unknown lesson, and lasts for the tab if storage is refused", async () => {
    const page = await open()
    const first = await chosen(page)
    const stored = JSON.stringify({ place: { part: "99z-gone", paragraph: 1 }, finished: 7 })
    await page.evaluate((text) => localStorage.setItem("lockstep-playground-progress", text), stored)
    await revisit(page)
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
