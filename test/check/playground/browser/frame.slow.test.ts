import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { choose, textOf, userOf } from "./user.ts"

const forked = "servers 3\ntimeout s1\nmark here\ncrash s2\ncrash s3\nback to here\ncrash s1\n"

const shownStep = (page: Page) => page.locator(".timeline-diagram svg").getAttribute("aria-label")

/** The panels and controls that reach beyond the window, to the side or also below. */
const outOfView = (page: Page, mayScrollDown: boolean) =>
  page.$$eval(
    ".top-bar :is(button, select), .panel, .areas > :not(.area-checker)",
    (elements, mayScrollDown) =>
      elements.filter((element) => {
        const { bottom, height, left, right } = element.getBoundingClientRect()
        return height < 15 || left < 0 || right > innerWidth || (!mayScrollDown && bottom > innerHeight)
      }).map((element) => element.className || element.textContent),
    mayScrollDown
  )

describe.skipIf(chromium === undefined)("the playground's frame", () => {
  const open = usePlayground()

  it("has every panel in view from 1366 × 768 on, and stacks them on a tablet", async () => {
    const page = await open()
    await page.keyboard.press("v")
    const user = await userOf(page)
    for (const scenario of [undefined, "servers 9\nelect s1 by s2 s3 s4 s5", "model shards-move"]) {
      if (scenario !== undefined) expect(await user.paste(scenario)).toBeUndefined()
      for (const [width, height] of [[1366, 768], [1366, 650], [1920, 1080], [820, 1180]] as const) {
        await page.setViewportSize({ width, height })
        await expect.poll(() => outOfView(page, width < 1000), { timeout: 300_000 }).toEqual([])
      }
    }
  })

  it.for([1366, 390])("keeps Figure 2's tabs and a challenge's buttons in their panels at %i px", async (width) => {
    const page = await open({ viewport: { width, height: 768 } })
    // A system without the page's fonts falls back to a wider one.
    await page.addStyleTag({ content: `body { font-family: "DejaVu Sans", Verdana, sans-serif }` })
    await page.selectOption(".lesson-picker select", "13i-old-reply")
    await page.getByRole("button", { name: "Full view" }).click()
    for (const tab of await page.locator(".figure2 > header button").all()) {
      await tab.click()
      const overflows = await page.$$eval(
        ".figure2, .lesson-bar",
        (panels) => panels.map(({ clientWidth, scrollWidth }) => scrollWidth - clientWidth)
      )
      expect(overflows, await tab.innerText()).toEqual([0, 0])
    }
  })

  it("moves through steps and branches by keyboard", async () => {
    const page = await open({ scenario: forked })
    for (
      const [key, step] of [
        ["End", "Step 3: crash s3"],
        ["ArrowLeft", "Step 2: crash s2"],
        ["ArrowDown", "Step 2: crash s1"],
        ["Home", "Step 0: the start"],
        ["Shift+ArrowRight", "Step 1: timeout s1"],
        ["ArrowRight", "Step 2: crash s1"],
        ["ArrowUp", "Step 2: crash s2"]
      ] as const
    ) {
      await page.keyboard.press(key)
      expect(await shownStep(page), key).toBe(step)
    }
  })

  it("starts a cluster, acts in it and opens the help without a mouse", async () => {
    const page = await open()
    const press = async (...keys: Array<string>) => {
      for (const key of keys) await page.keyboard.press(key)
    }
    await press("n", "ArrowDown", "Tab", "ArrowUp", "Tab", "Space", "Enter", "3")
    for (let tabs = 0; await page.locator(`:focus[data-command="crash s3"]`).count() === 0; tabs++) {
      expect(tabs).toBeLessThan(80)
      await press("Tab")
    }
    await press("Enter", "?")
    expect(await page.getByRole("dialog").textContent()).toContain("Previous or next branch")
    await press("Home", "Escape")
    await page.getByRole("dialog").waitFor({ state: "detached" })
    const text = await (await userOf(page)).scenarioText()
    expect(text.split("\n")).toEqual(expect.arrayContaining(["servers 5", "first s1 s2 s3 s4", "pre-vote", "crash s3"]))
  })

  it("obeys the keys after a choice in the menu, and lets the arrow keys move through the menu", async () => {
    const page = await open()
    const menu = page.locator(".lesson-picker select")
    await menu.focus()
    await choose(page, "01a-election")
    await page.keyboard.press("Space")
    expect(await page.innerText(".lesson-play")).toBe("Pause")
    await menu.focus()
    for (const key of ["ArrowDown", "ArrowDown", "Tab", "v"]) await page.keyboard.press(key)
    expect([await menu.inputValue(), await page.innerText(".view-button")]).toEqual(["01c-no-leader", "Simple view"])
  })

  it("leaves typed letters to the menu of lessons, which finds a title by them", async () => {
    const page = await open()
    const menu = page.locator(".lesson-picker select")
    await menu.focus()
    await page.keyboard.press("l")
    expect(await page.locator("dialog").count()).toBe(0)
    expect(await menu.locator("option:checked").textContent()).toMatch(/^L/)
    await page.keyboard.type("nxv?")
    expect(await page.locator(`dialog, .areas[data-view="full"]`).count()).toBe(0)
  })

  it("has Help in the simple view", async () => {
    const page = await open()
    expect(await page.locator(`[data-view="simple"] button:text-is("Help")`).isVisible()).toBe(true)
    await page.click(`button:text-is("Help")`)
    expect(await page.getByRole("dialog").textContent()).toContain("Reset progress")
  })

  it.for(["snapshots", "two-leaders"])("goes by Home to the state of the first paragraph of %s", async (name) => {
    const page = await open({ hash: `#${name}` })
    const user = await userOf(page)
    const first = [await textOf(page), await user.scenarioText()]
    for (const key of ["End", "Home"]) await page.keyboard.press(key)
    expect([await textOf(page), await user.scenarioText()]).toEqual(first)
  })

  it("plays random steps of a model, and its link reopens them", async () => {
    const page = await open({ scenario: "model shards-move" })
    await page.keyboard.press("Space")
    await page.locator(".timeline-column").nth(1).waitFor({ timeout: 0 })
    const user = await userOf(page)
    const [link, text] = [await user.link(), await user.scenarioText()]
    await user.paste("servers 1")
    expect(await user.follow(link)).toBeUndefined()
    expect(await user.scenarioText()).toBe(text)
  })

  it("lists the names near a mistyped lesson", async () => {
    const page = await open({ hash: "#snapshot" })
    expect(await page.innerText(".error-line span"))
      .toBe("link: no lesson #snapshot; did you mean #snapshots or #force-a-snapshot?")
  })

  it("assigns no keyboard shortcut to two buttons", async () => {
    const page = await open({ scenario: "servers 3\nelect s1 by s2" })
    for (const step of ["Home", "End"]) {
      await page.keyboard.press(step)
      const keys = await page.$$eval("[aria-keyshortcuts]", (all) => all.map((b) => b.ariaKeyShortcuts.toLowerCase()))
      expect(keys).toContain("l")
      expect(keys).toEqual([...new Set(keys)])
    }
  })

  it("keeps the steps after the cursor in a link, and names the mutant chosen last", async () => {
    const page = await open({ scenario: forked, mutant: "C01" })
    await page.keyboard.press("Shift+ArrowRight")
    const linked = await open({ hash: new URL(await (await userOf(page)).link()).hash })
    expect(await shownStep(linked)).toBe("Step 1: timeout s1")
    await linked.keyboard.press("End")
    expect(await shownStep(linked)).toBe("Step 3: crash s3")
    expect(await (await userOf(linked)).scenarioText()).toMatch(/^mutant C01\nservers 3\n/)
  })

  it("ends a run at the step that other rules refuse, and restores it with the first rules", async () => {
    const twoVotes = "timeout s1\ntimeout s3\ndeliver RequestVoteRequest s1->s2\nrestart s2\n"
      + "deliver RequestVoteRequest s3->s2\ndeliver RequestVoteResponse s2->s3\nheartbeat s3"
    const page = await open({ scenario: `mutant E01\nservers 3\n${twoVotes}` })
    const rules = page.locator(".top-bar select").nth(1)
    await rules.selectOption({ index: 0 })
    expect(await page.locator(".timeline").textContent()).toContain("these rules refuse “heartbeat s3”")
    await rules.selectOption("E01")
    expect(await page.locator(".timeline").textContent()).toMatch(/the bug acts.*Step 7: heartbeat s3/)
  })

  it("reopens a run of a lesson inside that lesson", async () => {
    const page = await open()
    await page.keyboard.press("End")
    const lesson = await page.locator(".area-lesson").textContent()
    const linked = await open({ scenario: "servers 1", hash: new URL(await (await userOf(page)).link()).hash })
    expect(await linked.locator(".area-lesson").textContent()).toBe(lesson)
  })

  it("reports a bad link or scenario in one line of plain text with its place, and keeps the run", async () => {
    const page = await open({ scenario: forked, hash: "#run=AAAA" })
    const user = await userOf(page)
    expect(await page.getByRole("alert").textContent()).toMatch(/^link: the text after "run="/)
    const before = await user.scenarioText()
    for (
      const [linked, line] of [
        [{ text: "servers 3\ntimeout s1\n<b>bold</b>" }, /^link:3: .*<b>bold<\/b>/],
        [{ text: "servers 3\nrestart s7" }, /^link:2: .*s7/],
        [{ text: "\nmutant X99\nservers 3" }, /^link:2: .*X99/],
        [{ text: "" }, /^link:1: /],
        [{ text: "servers 3", lesson: "constructor" }, /^link: no lesson constructor/],
        [{ text: "servers 3", step: 4 }, /^link: "step=4" is past the last step/]
      ] as const
    ) {
      expect(await user.follow(page.url().split("#")[0] + await fragmentOf(linked))).toMatch(line)
      await page.getByRole("button", { name: "Dismiss" }).click()
      expect(await user.scenarioText()).toBe(before)
    }
    expect(await user.paste("servers 3\n\nheartbeat s1")).toMatch(/^scenario:3: [^\n]+$/)
  })

  it("folds the heartbeats of a run of 2,000 steps, and draws only the columns in view", async () => {
    const page = await open()
    const user = await userOf(page)
    const round = "heartbeat s1\ndeliver AppendEntriesRequest s1->s2\ndeliver AppendEntriesResponse s2->s1\n"
    await user.paste(`servers 2\nelect s1 by s2\nreplicate s1 to s2\n${round.repeat(665)}`)
    expect(await shownStep(page)).toMatch(/^Steps \d to 2000: heartbeats/)
    await user.paste(`servers 2\n${"crash s1\nrestart s1\n".repeat(1000)}`)
    expect(await page.locator(".timeline-column").count()).toBeLessThan(100)
    await page.locator(".timeline-column").nth(-2).click()
    expect(await shownStep(page)).toBe("Step 1999: crash s1")
  })
})
