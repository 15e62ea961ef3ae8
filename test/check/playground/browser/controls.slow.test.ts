// Goal: a student reaches each control by pointer and by keyboard, on a laptop and on a small phone.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { lessonIds } from "../../../../check/playground/lessonIds.ts"
import { settled } from "../../../support/Chromium.ts"
import { challengeIds } from "../challenges.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { choose, press } from "./user.ts"

const laptop = { width: 1366, height: 768 }
const phone = { width: 390, height: 720 }

/** Runs in the page. The names of the visible controls that a click at their centre misses. */
const missed = ({ mayScroll = false, selector }: { selector: string; mayScroll?: boolean }) => {
  const isHit = (control: Element) => {
    const { height, width, x, y } = (control.querySelector(".stage-body, .cluster-selection") ?? control)
      .getBoundingClientRect()
    return control.contains(document.elementFromPoint(x + width / 2, y + height / 2))
  }
  return [...document.querySelectorAll(selector)].filter((control) => {
    if (!control.checkVisibility({ visibilityProperty: true }) || isHit(control)) return false
    if (mayScroll) control.scrollIntoView({ block: "nearest", inline: "nearest" })
    return !isHit(control)
  }).map((control) => control.ariaLabel ?? control.textContent)
}

const everyControl = { selector: "button, select, input, a[href], summary, [role=button]", mayScroll: true }

const showsMore = (page: Page) =>
  page.locator(".area-lesson").evaluate((bar) => getComputedStyle(bar, "::before").content.includes("More"))

describe.skipIf(chromium === undefined)("the controls (needs Chromium)", () => {
  const visit = usePlayground()
  const open = async (viewport: typeof phone, lesson?: string): Promise<Page> => {
    const page = await visit({ viewport, lesson })
    await page.emulateMedia({ reducedMotion: "reduce" })
    return page
  }

  it.each([laptop, phone].flatMap((size) => ["simple", "full"].map((view) => ({ ...size, view }))))(
    "receive a click at their centre in the $view view at $width × $height, at two steps of each lesson",
    async ({ view, ...viewport }) => {
      const page = await open(viewport)
      if (view === "full") await press(page, "Full view")
      const found = []
      for (const id of lessonIds()) {
        await choose(page, id)
        for (const place of ["start", "later"]) {
          if (place === "later" && challengeIds.includes(id)) await press(page, "Solution")
          if (place === "later") await page.keyboard.press("End")
          await settled(page)
          found.push(...(await page.evaluate(missed, everyControl)).map((name) => `${id}, ${place}: ${name}`))
        }
      }
      expect(found).toEqual([])
    }
  )

  it.each([laptop, phone])("include Pause while the simple view plays at $width × $height", async (viewport) => {
    const page = await open(viewport)
    // Without timers and frames, the run plays until the click.
    await page.evaluate("setTimeout = requestAnimationFrame = () => 0")
    for (const id of ["01a-election", "02c-the-panels", "01c-no-leader", "10b-stale-read", "12a-shard-migration"]) {
      await choose(page, id)
      await page.evaluate("document.activeElement.blur()")
      await page.keyboard.press("Space")
      expect(await page.evaluate(missed, everyControl), id).toEqual([])
      const { height, width, x, y } = (await page.getByRole("button", { name: "Pause" }).boundingBox())!
      await page.mouse.click(x + width / 2, y + height / 2)
      expect(await page.getAttribute(".lesson-play", "data-playing"), id).toBe("false")
    }
  })

  it("of each challenge are above the text on a phone, without scrolling", async () => {
    const page = await open(phone)
    const selector = ":is(.cluster-actions, .cluster-clients, .cluster-messages :is(header, li:first-child)) button,"
      + ".stage-server, .model-step:first-child"
    for (const id of challengeIds) {
      await choose(page, id)
      await settled(page)
      expect.soft(await page.evaluate(missed, { selector }), id).toEqual([])
    }
  })

  it("have a sign on a phone while more of them are below, and a new lesson opens at its top", async () => {
    const page = await open(phone, "11b-apply-twice")
    expect(await showsMore(page)).toBe(true)
    await page.evaluate("scrollTo(0, document.body.scrollHeight)")
    await settled(page)
    expect(await showsMore(page)).toBe(false)
    await choose(page, "06b-overwrite-a-majority")
    await settled(page)
    expect(await page.evaluate("scrollY")).toBe(0)
    await choose(page, "00a-one-server")
    await settled(page)
    expect(await showsMore(page)).toBe(false)
  })

  it.each(["simple", "full"])("are never under the text of the %s view while they have the focus", async (view) => {
    const page = await open(phone)
    if (view === "full") await press(page, "Full view")
    for (const id of ["06b-overwrite-a-majority", "11b-apply-twice", "12c-old-value"]) {
      await choose(page, id)
      for (const key of ["Tab", "Shift+Tab"]) {
        for (let n = 0; n < 40; n++) {
          await page.keyboard.press(key)
          expect.soft(await page.evaluate(missed, { selector: "button:focus" }), `${id}, ${key}`).toEqual([])
        }
      }
    }
  })
})
