import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { parseLesson } from "../../../../check/playground/page/lessons/parseLesson.ts"
import { playgroundData } from "../../../support/Playground.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

const parts = Object.entries((await playgroundData()).lessons).map(([id, text]) => parseLesson(id, text))

const textOf = (page: Page): Promise<string> => page.innerText(".lesson-text")
const choose = (page: Page, id: string): Promise<unknown> => page.selectOption(".lesson-picker select", id)
const press = (page: Page, name: string): Promise<void> => page.click(`.lesson-bar button:has-text("${name}")`)

/** Presses the buttons in turn, and returns the text before each. Within one task, the browser paints only once. */
const readAndPress = (page: Page, names: ReadonlyArray<string>): Promise<Array<string>> =>
  page.evaluate(`(async () => {
    const texts = []
    for (const name of ${JSON.stringify(names)}) {
      texts.push(document.querySelector(".lesson-text").textContent)
      Array.from(document.querySelectorAll(".lesson-bar button")).find((b) => b.textContent.includes(name)).click()
      await Promise.resolve()
    }
    return texts
  })()`)

describe.skipIf(chromium === undefined)("lessons in the page", () => {
  const visit = usePlayground()
  /** With reduced motion, Next goes straight to the end of a paragraph. */
  const open = async (): Promise<Page> => {
    const page = await visit()
    await page.emulateMedia({ reducedMotion: "reduce" })
    return page
  }

  it("lead by Next from the first paragraph through every chapter and the solution of every challenge", async () => {
    const page = await open()
    for (const { challenge, id, paragraphs } of parts) {
      const buttons = paragraphs.map((_, n) => challenge !== undefined && n === 0 ? "Solution" : "Next")
      const shown = await readAndPress(page, buttons)
      for (const [n, { text }] of paragraphs.entries()) {
        expect(shown[n], id).toContain(text)
        expect(shown[n]!.includes("Solved"), id).toBe(challenge !== undefined && n === paragraphs.length - 1)
      }
    }
  })

  it("are listed by the course's chapters, and show no number of their own", async () => {
    const page = await visit({ hash: "#linearizability" })
    const values = (selector: string, name: string): Promise<Array<string>> =>
      page.locator(selector).evaluateAll((all, name) => all.map((one) => one.getAttribute(name)!), name)
    expect(await values(".lesson-picker optgroup option", "value")).toEqual(parts.map(({ id }) => id))
    expect(await values(".lesson-picker optgroup", "label")).toContain("Chapter 6: Clients")
    expect(await page.locator(".lesson-picker option", { hasText: /\d\. / }).count()).toBe(0)
    expect(await page.innerText(".lesson-caption")).toBe("1 of 7 Chapter 6")
  })

  it("walk through the steps of a paragraph, and go back by paragraphs", async () => {
    const page = await visit()
    await choose(page, "01b-split-vote")
    await page.click(".view-button")
    await press(page, "Next")
    await page.waitForFunction(`document.querySelector(".area-why").innerText.includes("s3")`)
    expect(await textOf(page)).toContain("s1 and s3 time out")
    await press(page, "Back")
    expect(await textOf(page)).toContain("An election can fail")
  })

  it("let the user leave a chapter and return to it", async () => {
    const page = await open()
    await choose(page, "01a-election")
    await page.click(".view-button")
    await press(page, "Next")
    await page.click(`[data-command^="drop"]`)
    expect(await textOf(page)).toContain("You are steering")
    await press(page, "Return to the lesson")
    expect(await textOf(page)).toContain("becomes a candidate")
  })

  it("find a path to the goal from the user's current step, and that path solves the challenge", async () => {
    const page = await open()
    await choose(page, "04b-two-leaders")
    await page.click(`[data-command="heartbeat s1"]`)
    await press(page, "Hint")
    const steps = Number.parseInt(await page.innerText(".lesson-hint:has(button)"), 10)
    for (let n = 0; n < steps; n++) await page.click(".lesson-hint button")
    expect(await textOf(page)).toContain("Solved")
    await press(page, "Start over")
    expect(await textOf(page)).toContain("Make a second server leader")
  })
})
