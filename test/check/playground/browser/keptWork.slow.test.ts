// Goal: a student's runs and edits outlast a reload and anything that replaces them.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { fragmentOf, readFragment } from "../../../../check/playground/page/frame/link.ts"
import { waitLimitMs } from "../../../../check/tools/support/timeLimits.ts"
import { voteLines } from "../edits.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { choose, press, reload, textOf, userOf } from "./user.ts"

const firstVote = "servers 3\ntimeout s1\ndeliver RequestVoteRequest s1->s2\n"
const forked = "servers 3\ntimeout s1\nmark here\ncrash s2\ncrash s3\nback to here\ncrash s1\n"
const harmless = "const voteGranted = voteFree && termOk && UpToDate(s, m)"

const hashOf = (page: Page): Promise<string> => page.evaluate(() => location.hash)
const soon = <A>(read: () => Promise<A>) => expect.poll(read, { timeout: waitLimitMs() })
const linkedText = (page: Page) => hashOf(page).then(readFragment).then(({ text }) => text, () => "")
const shownStep = (page: Page) => page.getAttribute(".timeline-diagram svg", "aria-label")
const rulesOf = (page: Page): Promise<string> => page.inputValue(".checker-picker select")

const typeEdit = async (page: Page): Promise<void> => {
  await page.keyboard.press("End")
  await press(page, "Edit this rule")
  const rule = await page.inputValue(".why-editor textarea")
  await page.fill(".why-editor textarea", rule.replace(voteLines.granted, harmless))
}

const applyEdit = async (page: Page): Promise<void> => {
  await typeEdit(page)
  await press(page, "Apply and replay")
  await page.waitForSelector(".why-editor", { state: "detached" })
}

const reopen = async (page: Page, summary: string): Promise<void> => {
  await page.click("text=Earlier work")
  await page.locator("dialog p", { hasText: summary }).getByRole("button").click()
}

describe.skipIf(chromium === undefined)("a student's work (needs Chromium)", () => {
  const open = usePlayground()

  it("has an address that names the lesson and paragraph on screen, also for another tab", async () => {
    const page = await open({ hash: "#snapshots" })
    await page.emulateMedia({ reducedMotion: "reduce" })
    await choose(page, "01a-election")
    await soon(() => hashOf(page)).toBe("#election")
    await press(page, "Next")
    const second = await textOf(page)
    await reload(page)
    expect(await textOf(page)).toBe(second)
    await soon(() => hashOf(page)).toMatch(/&step=1&lesson=01a-election$/)
    expect(await textOf(await open({ hash: await hashOf(page) }))).toBe(second)
  })

  it("is restored by a reload, with its branches, in place of the link that it began with", async () => {
    const page = await open({ hash: await fragmentOf({ text: forked }) })
    await page.click(`[data-command="restart s1"]`)
    await reload(page)
    expect(await shownStep(page)).toBe("Step 3: restart s1")
    await soon(() => linkedText(page)).toContain("crash s1\nrestart s1\n")
    for (const key of ["ArrowUp", "End"]) await page.keyboard.press(key)
    expect(await shownStep(page)).toBe("Step 3: crash s3")
    expect(await page.getByText("Earlier work").count()).toBe(0)
  })

  it("is restored from the address if the browser refuses storage", async () => {
    const page = await open({ hash: await fragmentOf({ text: forked }) })
    await page.click(`[data-command="restart s1"]`)
    await soon(() => linkedText(page)).toContain("restart s1")
    await page.addInitScript(`Storage.prototype.getItem = Storage.prototype.setItem = () => { throw new Error("no") }`)
    await reload(page)
    expect(await shownStep(page)).toBe("Step 3: restart s1")
  })

  it("is restored by a reload if it is too long for a link", async () => {
    const page = await open({ hash: "#election" })
    const user = await userOf(page)
    await user.paste(`servers 2\n${"crash s1\nrestart s1\n".repeat(1300)}`)
    await soon(() => hashOf(page)).toBe("")
    await reload(page)
    expect(await shownStep(page)).toBe("Step 2600: restart s1")
  })

  it("keeps edited rules across a reload, and their code out of the address", async () => {
    const page = await open({ scenario: firstVote })
    await applyEdit(page)
    await reload(page)
    expect(await rulesOf(page)).toBe("(edited)")
    await soon(() => linkedText(page)).toMatch(/^# Made with edited rules: .*\nservers 3\s+timeout s1\ndeliver .*\n$/)
    expect(await rulesOf(await open({ hash: await hashOf(page) }))).toBe("")
  })

  it("keeps the step and the edited rules if a reload begins while the address changes", async () => {
    const page = await open({ hash: await fragmentOf({ text: firstVote }) })
    const earlier = await hashOf(page)
    await applyEdit(page)
    for (const key of ["1", "t", "c", "c"]) await page.keyboard.press(key)
    // Chromium then loads the earlier address, and drops `history.state`.
    await page.evaluate((hash) => {
      history.replaceState(null, "", hash)
      history.replaceState = () => {}
    }, earlier)
    await reload(page)
    expect([await shownStep(page), await rulesOf(page)]).toEqual(["Step 5: restart s1", "(edited)"])
    await soon(() => linkedText(page)).toContain("restart s1")
  })

  it("does not replace another page of the tab when that page is reloaded", async () => {
    const page = await open({ hash: "#two-leaders" })
    await page.click(`[data-command="heartbeat s1"]`)
    await page.goto(`${page.url().split("#")[0]}?again#snapshots`)
    await page.waitForSelector("html[data-ready]", { state: "attached" })
    await reload(page)
    expect(await page.inputValue(".lesson-picker select")).toBe("07a-snapshots")
  })

  it("keeps the editor's text after Escape and a reload, until Cancel", async () => {
    const page = await open({ scenario: firstVote })
    const editorText = async (): Promise<string> => {
      await press(page, "Edit this rule")
      return page.inputValue(".why-editor textarea")
    }
    await typeEdit(page)
    await page.keyboard.press("Escape")
    await page.waitForSelector(".why-editor", { state: "detached" })
    expect(await editorText()).toContain(harmless)
    await reload(page)
    expect(await editorText()).toContain(harmless)
    await press(page, "Cancel")
    expect(await editorText()).not.toContain(harmless)
  })

  it("has a way back to edited rules after a bug, a lesson, a scenario or a link has replaced them", async () => {
    const page = await open({ scenario: firstVote })
    await applyEdit(page)
    const link = page.url().split("#")[0] + await fragmentOf({ text: "servers 1" })
    for (
      const replace of [
        () => page.selectOption(".checker-picker select", "C01"),
        () => choose(page, "01a-election"),
        async () => (await userOf(page)).paste("servers 5"),
        async () => (await userOf(page)).follow(link),
        () => press(page, "Undo all edits")
      ]
    ) {
      await replace()
      await reload(page)
      expect(await rulesOf(page)).not.toBe("(edited)")
      await reopen(page, "your edit of src/raft/Election.ts")
      expect(await page.textContent(".area-why")).toMatch(/now +const voteGranted = voteFree/)
    }
  })

  it("has a way back to the run and branches that a counterexample has replaced", async () => {
    const page = await open({ scenario: forked, mutant: "E01" })
    await page.keyboard.press("End")
    await page.click(".checker-button")
    await page.click("text=Search the model")
    await page.waitForSelector(".checker-strip")
    await reopen(page, "Your own run: 4 steps, 2 branches, bug E01")
    expect(await shownStep(page)).toBe("Step 3: crash s3")
    await page.keyboard.press("ArrowDown")
    expect(await shownStep(page)).toBe("Step 2: crash s1")
  })

  it("joins the earlier work when the tab loads another address", async () => {
    const page = await open({ hash: "#two-leaders" })
    await page.click(`[data-command="heartbeat s1"]`)
    await page.goto(`${page.url().split("#")[0]}?again#snapshots`)
    await reopen(page, "Two leaders")
    expect(await (await userOf(page)).scenarioText()).toContain("heartbeat s1")
  })
})
