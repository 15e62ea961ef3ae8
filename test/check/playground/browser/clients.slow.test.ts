// Goal: the lessons about clients draw what their paragraphs say, and no label is cut off or covered.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import type { Visit } from "../../../support/Playground.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

/** What a screen reader gets of each element that matches. */
const read = (page: Page, selector: string): Promise<Array<string>> =>
  page.$$eval(selector, (all) => all.map((e) => (e.ariaLabel ?? e.lastChild!.textContent!).trim()))

const textOf = async (page: Page, selector: string): Promise<string> =>
  (await page.innerText(selector)).replaceAll(/\s+/g, " ").trim()

/** The boxes of the stage that overlap or leave the window, and the labels that are wider than their boxes. */
const flawsOnScreen = (): Array<string> => {
  const boxes = [...document.querySelectorAll(".stage-request-box rect, .stage-sessions rect, .stage-body, .person")]
  const flawed = boxes.filter((box) => {
    const a = box.getBoundingClientRect()
    const labels = box.tagName === "rect" ? [...box.parentElement!.querySelectorAll("text")] : []
    return a.left < 0 || a.right > innerWidth || labels.some((label) => label.getBoundingClientRect().width > a.width)
      || boxes.some((other) => {
        const b = other.getBoundingClientRect()
        return other !== box && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom
      })
  })
  const cut = [...document.querySelectorAll(".history-bar span")].filter((e) => e.scrollWidth > e.clientWidth)
  return [...flawed, ...cut].map((e) => e.parentElement!.textContent)
}

describe.skipIf(chromium === undefined)("the lessons about clients (needs Chromium)", () => {
  const visit = usePlayground()
  const next = (page: Page): Promise<void> => page.click(".lesson-next")
  /** Opens an address at a paragraph, counted from 1. With reduced motion, Next skips the animation. */
  const open = async (address: string, paragraph: number, options: Visit = {}): Promise<Page> => {
    const page = await visit({ ...options, hash: `#${address}` })
    await page.emulateMedia({ reducedMotion: "reduce" })
    for (let n = 1; n < paragraph; n++) await next(page)
    return page
  }

  it("draw a retry with its number, and the saved reply on each running server", async () => {
    const page = await open("sessions", 5)
    expect(await read(page, ".stage-request, .stage-sessions")).toEqual([
      "client 1, request #1 again: append k x, waits for s2…",
      "s2: session 2, saved: #1 → OK",
      "s3: session 2, no saved reply"
    ])
    await next(page)
    expect(await read(page, ".stage-request, .stage-sessions")).toEqual([
      "client 1, request #1 again: append k x, reply: OK",
      "s2: session 2, saved: #1 → OK",
      "s3: session 2, saved: #1 → OK"
    ])
  })

  it("draw a reader that a deposed leader leaves without a reply", async () => {
    expect(await read(await open("read-index", 6), ".stage-request"))
      .toEqual(["reader, request: read, no reply from s1", "writer, request: write y, reply: OK"])
  })

  it("draw the timeline under the cluster, with the stars from the paragraph that explains them", async () => {
    const page = await open("linearizability", 5)
    expect(await textOf(page, ".history")).toBe("client 1 put red put blue client 2 get: red get: blue time →")
    expect(await read(page, `.history-bar[data-open="true"]`)).toEqual(["put blue"])
    const [stage, timeline] = [await page.locator(".stage").boundingBox(), await page.locator(".history").boundingBox()]
    expect(timeline!.y).toBeGreaterThanOrEqual(stage!.y + stage!.height - 1)
    await next(page)
    expect(await textOf(page, ".history")).toMatch(/^([^★]+★){4} time → ✓ linearizable$/)
  })

  it("draw the paused lock holder, and her refused write", async () => {
    const page = await open("paused-lock-holder", 5)
    expect(await textOf(page, ".lock-picture")).toMatch(/^Anna paused for 12 s .*token 2.* Bob .*token 4.* lock Bob/)
    await next(page)
    await next(page)
    expect(await textOf(page, `[data-client="Anna"] .lock-write`)).toBe("↓ write 1 with token 2 ✕ refused")
  })

  it("draw an ignored request as ignored", async () => {
    expect(await read(await open("pre-vote", 3), ".stage-token")).toEqual(["ignored", "ignored"])
  })

  it.each([1366, 390])("have no overlap and no cut label at a width of %i", async (width) => {
    for (const [address, paragraphs] of [["read-index", 6], ["sessions", 7], ["linearizability", 11]] as const) {
      const page = await open(address, 1, { viewport: { width, height: 800 } })
      for (let n = 1; n <= paragraphs; n++) {
        expect.soft(await page.evaluate(flawsOnScreen), `${address}, paragraph ${n}`).toEqual([])
        await next(page)
      }
    }
  })
})
