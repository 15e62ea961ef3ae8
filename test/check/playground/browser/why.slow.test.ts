import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { invariantTexts } from "../../../../check/models/table/invariantTexts.ts"
import { tlaSymbols } from "../../../../check/playground/page/why/tlaSymbols.ts"
import { settled } from "../../../support/Chromium.ts"
import { voteLines } from "../edits.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

const scenario = `servers 3
timeout s1
timeout s2
deliver RequestVoteRequest s1->s3
deliver RequestVoteRequest s2->s3
----
s1 C t1 c0 [] votes=s1
s2 C t1 c0 [] votes=s2
s3 F t1 c0 [] v=s1
`

const text = (page: Page, selector: string): Promise<string> => page.locator(selector).innerText()

describe.skipIf(chromium === undefined)("the explanation of a step", () => {
  const open = usePlayground()
  const openAtRefusal = async (): Promise<Page> => {
    const page = await open({ scenario })
    await page.keyboard.press("End")
    await settled(page)
    return page
  }

  it("both languages open at the deciding condition, and symbols are explained on hover and focus", async () => {
    const page = await openAtRefusal()
    expect(await text(page, ".why-step h2")).toBe("s3 receives RequestVote from s2 and refuses its vote")
    for (const pane of [".why-typescript", ".why-tla"]) {
      const line = page.locator(`${pane} .why-line:has(.why-decides)`)
      const [inner, outer] = [(await line.boundingBox())!, (await page.locator(`${pane} .why-code`).boundingBox())!]
      expect(inner.y).toBeGreaterThanOrEqual(outer.y)
      expect(inner.y + inner.height).toBeLessThanOrEqual(Math.min(768, outer.y + outer.height))
      expect(await line.locator(".why-truth").allInnerTexts()).toEqual(["false", "false"])
    }
    expect(await text(page, ".why-summary")).toContain("RV2")
    expect(await page.locator(".why-fold").allInnerTexts()).toEqual(["⋯ CheckQuorum", "⋯ CheckQuorum"])
    const showingBranch = page.locator(".why-code", { hasText: "HearsLeader" })
    expect(await showingBranch.count()).toBe(0)
    await page.getByRole("button", { name: "Unfold extensions" }).click()
    expect(await showingBranch.count()).toBe(2)
    expect(await text(page, ".why-tla header")).toContain("follow from the TypeScript")

    await page.locator(".why-tla .why-line:has(.why-decides) .why-notation", { hasText: "\\/" }).hover()
    expect(await text(page, "#why-explanation")).toContain(tlaSymbols["\\/"])
    await page.mouse.move(0, 0)
    await page.locator(".why-tla .why-code").focus()
    await page.keyboard.press("Tab")
    expect(await text(page, "#why-explanation")).toContain(tlaSymbols["=="])
    await page.keyboard.press("ArrowRight")
    await settled(page)
    expect(await text(page, "#why-explanation")).toContain(tlaSymbols["IF"])
    expect(await text(page, ".why-depth")).toBe("Step 4")
  })

  it("the keyboard opens the inspector for messages and a server, and the panel follows the run", async () => {
    const page = await openAtRefusal()
    const inspector = page.getByRole("dialog", { name: "Inspector" })
    await page.getByRole("button", { name: "Just delivered" }).press("Enter")
    expect(await inspector.innerText()).toMatch(/^RequestVote from s2 to s3 delivered[^]*candidateId\s+s2/)
    await page.keyboard.press("Escape")
    await inspector.waitFor({ state: "detached" })
    expect(await text(page, ":focus")).toContain("Just delivered")

    await page.locator(".cluster-network").getByLabel("Inspect RequestVote reply from s3 to s2").press("Enter")
    expect(await inspector.innerText()).toMatch(/in flight[^]*voteGranted\s+false/)

    await page.locator(".cluster-logs").getByRole("button", { name: "Inspect s3" }).press("Enter")
    expect(await inspector.innerText()).toMatch(/votedFor\s+s1/)
    await page.keyboard.press("Home")
    await settled(page)
    expect(await inspector.innerText()).toMatch(/votedFor\s+null/)
  })

  it("a bad edit gives one line; a good one replays the run, violates an invariant and can be undone", async () => {
    const page = await openAtRefusal()
    await page.getByRole("button", { name: "Edit this rule" }).click()
    const editor = page.getByRole("textbox", { name: "TypeScript of HandleRequestVoteRequest" })
    const rule = await editor.inputValue()
    const apply = async (voteFree: string): Promise<void> => {
      await editor.fill(rule.replace(voteLines.free, `const voteFree = ${voteFree}`))
      await page.getByRole("button", { name: "Apply and replay" }).click()
    }
    await apply(")")
    expect(await text(page, "dialog [role=alert]")).toMatch(/^✗ src\/raft\/Election\.ts:\d+:.+$/)

    await apply("true")
    expect(await text(page, ".invariants-violated")).toContain(invariantTexts["VoteOnce"])
    expect(await text(page, ".why-step h2")).toContain("grants its vote")
    expect(await text(page, ".why-added")).toContain("const voteFree = true")
    expect(await text(page, ".why-removed")).toContain("s.votedFor === null")
    expect(await page.locator(".why-tla :is(.why-condition, .why-value)").count()).toBe(0)

    await page.getByRole("button", { name: "Undo all edits" }).click()
    await page.locator(".invariants-violated").waitFor({ state: "detached" })
    expect(await page.locator(".why-tla .why-condition").count()).toBeGreaterThan(0)
  })
})
