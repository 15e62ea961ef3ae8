// Goal: a link or a scenario text has no code, so its reader learns which rules were edited for the run.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { choose, press, reload, userOf } from "./user.ts"

const rule = "HandleRequestVoteResponse in src/raft/Election.ts"

/** s3 refuses its vote to s2, and s2 counts the refusal only under the edit. */
const refusedVote = "servers 3\ntimeout s2\nelect s1 by s3\n"
  + "deliver RequestVoteRequest s2->s3\ndeliver RequestVoteResponse s3->s2\n"

const notices = (page: Page): Promise<Array<string>> => page.locator(".missing-edits").allInnerTexts()
const leaders = async (page: Page): Promise<number> => (await (await userOf(page)).screen()).split(/leader/i).length - 1
const linkOf = async (page: Page): Promise<string> => new URL(await (await userOf(page)).link()).hash

const editRule = async (page: Page, replacement = ""): Promise<void> => {
  await page.selectOption(`[aria-label="Open another rule"]`, "src/raft/Election.ts HandleRequestVoteResponse")
  await press(page, "Edit this rule")
  const text = await page.inputValue(".why-editor textarea")
  await page.fill(".why-editor textarea", text.replace(" || !m.voteGranted", replacement))
  await press(page, "Apply and replay")
  await page.waitForSelector(".why-editor", { state: "detached" })
}

describe.skipIf(chromium === undefined)("a run with edited rules (needs Chromium)", () => {
  const open = usePlayground()

  /** The run ends with a step that only a second leader can take. */
  const openSender = async (): Promise<Page> => {
    const page = await open({ scenario: refusedVote })
    await page.keyboard.press("End")
    await editRule(page)
    await page.keyboard.press("2")
    await page.click(`[data-command^="heartbeat s2"]`)
    expect([await leaders(page), await notices(page)]).toEqual([2, []])
    return page
  }

  it("names the edited rule to the reader of a counterexample's link, until another run opens", async () => {
    const sender = await open({ scenario: "servers 3" })
    await editRule(sender)
    await sender.click(".checker-button")
    await sender.click("text=Search the model")
    await sender.click(".checker-loss button")
    const reader = await open({ hash: await linkOf(sender) })
    const named = [expect.stringContaining(rule)]
    expect(await notices(reader)).toEqual(named)
    expect(await reader.innerText(".invariants > button")).toMatch(/^(\d+) of \1 hold without the edit/)
    await reload(reader)
    expect(await notices(reader)).toEqual(named)
    await choose(reader, "01a-election")
    expect(await notices(reader)).toEqual([])
    await press(reader, "Earlier work")
    await reader.click("dialog p button")
    expect(await notices(reader)).toEqual(named)
    expect(await notices(await open({ hash: await linkOf(reader) }))).toEqual(named)
  })

  it("opens up to the step that needs the edit, and goes on if the reader makes the same edit", async () => {
    const reader = await open({ hash: await linkOf(await openSender()) })
    expect(await reader.locator(".error-line").count()).toBe(0)
    expect(await notices(reader)).toEqual([expect.stringMatching(new RegExp(`${rule}.*refuse “heartbeat s2`, "s"))])
    expect(await leaders(reader)).toBe(1)
    await editRule(reader)
    await reader.keyboard.press("End")
    expect([await leaders(reader), await notices(reader)]).toEqual([2, []])
    expect(await reader.getAttribute(".timeline-diagram svg", "aria-label")).toContain("heartbeat s2")
    await press(reader, "Undo all edits")
    expect(await notices(reader)).toHaveLength(1)
  })

  it("reopens from its own scenario text with the edit", async () => {
    const page = await openSender()
    const user = await userOf(page)
    const text = await user.scenarioText()
    expect(await user.paste(text)).toBeUndefined()
    expect([await leaders(page), await notices(page), await user.scenarioText()]).toEqual([2, [], text])
    expect(text.split("\n")[0]).toMatch(new RegExp(`^# .*edited rules.*${rule}`))
  })

  it("names the edited rule to the reader of its scenario text, who has another edit of that rule", async () => {
    const text = await (await userOf(await openSender())).scenarioText()
    const reader = await open({ scenario: text })
    expect(await notices(reader)).toEqual([expect.stringContaining(rule)])
    await editRule(reader, " || m.voteGranted === false")
    expect(await notices(reader)).toEqual([expect.stringContaining(rule)])
    expect(await (await userOf(reader)).paste(text)).toBeUndefined()
    expect([await leaders(reader), await notices(reader)]).toEqual([1, [expect.stringContaining(rule)]])
  })

  it("gets no lesson's text, and names no rule that only the lesson's bug has changed", async () => {
    const sender = await open({ lesson: "06c-commit-by-counting" })
    await press(sender, "Full view")
    await editRule(sender)
    const reader = await open({ hash: await linkOf(sender) })
    expect(await notices(reader)).toEqual([expect.stringContaining(`rules: ${rule}.`)])
    expect(await reader.inputValue(".lesson-picker select")).toBe("")
    expect(await reader.inputValue(".checker-picker select")).toBe("C01")
  })

  it("shows a link's names as text, and still reports a malformed command with its line", async () => {
    const note = `# Made with edited rules: <b>${"x".repeat(300)}</b> (checksum 1)\n`
    const hash = await fragmentOf({ text: `${note}servers 3\nheartbeat s1\ncrash s1\n`, step: 1 })
    const page = await open({ hash, viewport: { width: 390, height: 844 } })
    expect(await notices(page)).toEqual([expect.stringContaining("<b>xxx")])
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
    expect(await (await userOf(page)).paste(`${note}servers 3\nfly s1`)).toMatch(/^scenario:3: /)
  })
})
