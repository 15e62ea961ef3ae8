// What can be read and reached, measured on the screen.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { parseLesson } from "../../../../check/playground/page/lessons/parseLesson.ts"
import { settled } from "../../../support/Chromium.ts"
import { playgroundData } from "../../../support/Playground.ts"
import type { Visit } from "../../../support/Playground.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

const parts = Object.entries((await playgroundData()).lessons).map(([id, text]) => parseLesson(id, text))

const upright = { width: 390, height: 844 }
const sideways = { width: 844, height: 390 }

/** Runs in the page. The names of the matching elements whose middle is off the screen, or under something else. */
const covered = (selector: string) =>
  [...document.querySelectorAll(selector)].filter((element) => {
    const { height, width, x, y } = element.getBoundingClientRect()
    return width > 0 && !element.contains(document.elementFromPoint(x + width / 2, y + height / 2))
  }).map(({ textContent }) => textContent)

/** Runs in the page. What is cut off or hidden, and the stage's letters that have fewer pixels than `least`. */
const faults = (least: number) => {
  const all = (selector: string) => [...document.querySelectorAll(selector)]
  const bar = document.querySelector(".lesson-bar")!.getBoundingClientRect()
  const text = document.querySelector(".lesson-text")!
  const size = (at: SVGTextElement) => parseFloat(getComputedStyle(at).fontSize) * at.getScreenCTM()!.a
  return [
    document.documentElement.scrollWidth > innerWidth && "the page is too wide",
    (text.scrollWidth > text.clientWidth || text.scrollHeight > text.clientHeight + 2) && "the text is cut off",
    ...all(".stage-body").map((at) => at.getBoundingClientRect().bottom > bar.top && "the text hides a server"),
    ...all(".stage text").map((at) => size(at) < least && `"${at.textContent}" has ${size(at).toFixed(1)} pixels`)
  ].filter((fault) => fault !== false)
}

const choose = (page: Page, id: string) => page.selectOption(".lesson-picker select", id)
const press = async (page: Page, name: string, times = 1) => {
  for (let n = 0; n < times; n++) await page.locator(`button:has-text("${name}")`).first().dispatchEvent("click")
  await settled(page)
}

describe.skipIf(chromium === undefined)("the layout (needs Chromium)", () => {
  const visit = usePlayground()
  /** With reduced motion, Next goes straight to the end of a paragraph. */
  const open = async (options?: Visit) => {
    const page = await visit(options)
    await page.emulateMedia({ reducedMotion: "reduce" })
    return page
  }

  it.each([{ ...upright, least: 9 }, { ...sideways, least: 7.5 }])(
    "shows the text and every server of each paragraph at $width × $height, with letters of $least pixels or more",
    async ({ least, ...viewport }) => {
      const page = await open({ viewport })
      const found = []
      for (const { challenge, id, paragraphs } of parts) {
        await choose(page, id)
        await settled(page)
        for (const n of paragraphs.keys()) {
          if (n > 0) await press(page, challenge !== undefined && n === 1 ? "Solution" : "Next")
          found.push(...(await page.evaluate(faults, least)).slice(0, 1).map((fault) => `${id}, ${n + 1}: ${fault}`))
        }
      }
      expect(found).toEqual([])
    }
  )

  it("shows the whole hint of each challenge on a phone, at every step", async () => {
    const page = await open({ viewport: upright })
    for (const { id } of parts.filter(({ challenge }) => challenge !== undefined)) {
      await choose(page, id)
      await press(page, "Hint")
      do {
        expect.soft(await page.evaluate(faults, 0), id).toEqual([])
        await page.locator(".lesson-hint button").dispatchEvent("click")
      } while (await page.locator(".lesson-hint").count() > 0)
    }
  })

  it.each([{ width: 1280, height: 720 }, upright, sideways])(
    "covers no button of a challenge with the message of a disabled button at $width × $height",
    async (viewport) => {
      const page = await open({ viewport, lesson: "09c-split-the-cluster" })
      for (const view of ["simple", "full"]) {
        // The first click leaves no message to drop.
        await press(page, "Drop all", 2)
        expect(await page.locator(".error-line").isVisible()).toBe(true)
        expect(await page.evaluate(covered, ".lesson-bar button, .error-line button"), view).toEqual([])
        await page.keyboard.press("v")
      }
    }
  )

  it.each([320, 390, 660])("fits the top bar with Earlier work into %i pixels, in both views", async (width) => {
    const page = await open({ viewport: { width, height: 844 }, scenario: "servers 3\ntimeout s1" })
    await choose(page, "01a-election")
    for (const view of ["simple", "full"]) {
      expect(await page.locator(`.top-bar[data-view=${view}] button:text-is("Earlier work")`).isVisible()).toBe(true)
      expect(await page.$eval(".top-bar", (bar) => bar.scrollWidth), view).toBe(width)
      expect(await page.evaluate(covered, ".top-bar :is(button, select)"), view).toEqual([])
      await page.keyboard.press("v")
    }
  })

  it("keeps the servers in view on a phone's side, while the panels scroll", async () => {
    const page = await open({ viewport: sideways, lesson: "06b-overwrite-a-majority" })
    await page.evaluate("scrollTo(0, document.body.scrollHeight)")
    expect(await page.evaluate(covered, ".stage-server, .cluster-messages header button")).toEqual([])
  })

  it("covers no control of the full view with the inspector", async () => {
    const page = await open({ lesson: "04a-partition" })
    await press(page, "Full view")
    await page.getByRole("button", { name: "Inspect", exact: true }).click()
    await settled(page)
    const controls = ":is(.cluster-actions, .inspector) button, .timeline-column, .timeline input"
    expect(await page.evaluate(covered, controls)).toEqual([])
  })

  it("closes the inspector when the lesson goes on to another panel", async () => {
    const page = await open({ lesson: "02c-the-panels" })
    await press(page, "Next")
    await page.locator(".cluster-inspect").first().click()
    expect(await page.locator(".inspector").count()).toBe(1)
    await press(page, "Next")
    expect(await page.locator(".figure2, .inspector").evaluateAll((all) => all.map((at) => at.classList[1])))
      .toEqual(["figure2"])
  })

  it("stays in the paragraph on the timeline when an earlier step is selected", async () => {
    const page = await open({ lesson: "02c-the-panels" })
    const step = await page.innerText(".timeline h2")
    await page.locator(".timeline-column").first().click()
    expect(await page.innerText(".lesson-caption")).toMatch(/^1 of 6/)
    expect(await page.innerText(".timeline h2")).not.toBe(step)
    await page.getByRole("slider").press("Home")
    expect(await page.innerText(".lesson-caption")).toMatch(/^1 of 6/)
    await press(page, "Next")
    expect(await page.innerText(".timeline h2")).toBe(step)
  })

  it.each([
    ["01a-election", 7, "s2"],
    ["01a-election", 7, "s3"],
    ["13a-timer-reset", 3, "s3"]
  ])("lets the ring grow in %s, paragraph %i, where the timer of %s restarts", async (lesson, paragraph, id) => {
    const page = await open({ lesson })
    const ring = () =>
      page.locator(`[data-server=${id}] .stage-timer`).evaluate(({ style }) => parseFloat(style.strokeDasharray))
    await press(page, "Next", paragraph - 2)
    const before = await ring()
    await press(page, "Next")
    expect(await page.innerText(".lesson-text")).toMatch(/restarts|resets/)
    expect(await ring()).toBeGreaterThan(before + 0.1)
  })
})
