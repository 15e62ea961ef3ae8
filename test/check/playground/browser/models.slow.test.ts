// Goal: the pictures of model runs show the state, and their buttons take steps.
// Method: click through runs in Chromium.
import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { loadModels } from "../../../../check/models/table/load.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

const take = async (page: Page, ...lines: ReadonlyArray<string>): Promise<void> => {
  for (const line of lines) await page.click(`.model-step[data-line^="${line}"]`)
}

const textOf = (page: Page, selector: string): Promise<string> => page.locator(selector).innerText()

describe.skipIf(chromium === undefined)("a model run in the playground", () => {
  const open = usePlayground()

  it("shows a lease until it expires, which a longer lease delays", async () => {
    const page = await open({ scenario: "model lease\n" })
    const leased = ["heartbeat s1", "deliver s1->s3", "deliver s3->s1"]
    await take(page, ...leased)
    expect(await textOf(page, "[data-server=s1]")).toContain("Local read")
    expect(await textOf(page, "[data-server=s3]")).toContain("refuses to vote")
    await take(page, "tick s1")
    expect(await textOf(page, "[data-server=s1]")).toMatch(/expired\s+No lease/)
    await page.getByLabel(/^Lease/).selectOption("2")
    await take(page, ...leased, "tick s1")
    expect(await textOf(page, "[data-server=s1]")).toContain("Local read")
  })

  it("shows a shard as frozen, incoming and served", async () => {
    const page = await open({ scenario: "model shards-move\n" })
    await take(page, "call c1", "serve g1", "reconfigure g1", "reconfigure g2")
    expect(await textOf(page, '[data-group="1"]')).toMatch(/frozen for g2.*k1 = x/s)
    expect(await textOf(page, '[data-group="2"]')).toContain("awaited")
    await take(page, "install g2 shard 1 config 2 chunk 1", "install g2 shard 1 config 2 chunk 2", "forget g1")
    expect(await textOf(page, '[data-group="1"]')).toContain("no shard")
    expect(await textOf(page, '[data-group="2"]')).toMatch(/serving.*k1 = x/s)
  })

  it("shows the lock and the commit record of a transaction", async () => {
    const page = await open({ scenario: "model transactions\n" })
    await take(page, "call c2", "prepare c2")
    expect(await textOf(page, '[data-shard="1"]')).toContain("locked by c2, to write y")
    expect(await page.locator(".txn-arrows tspan").allTextContents()).toEqual(["↓ prepare", "↑ yes"])
    expect(await textOf(page, ".txn-phases [aria-current]")).toBe("prepare")
    expect(await textOf(page, ".txn-picture footer")).toContain("k1 = 0, k2 = 0")
    await take(page, "decide c2")
    expect(await textOf(page, '[data-shard="2"]')).toContain("commit record of c2")
    expect(await textOf(page, ".txn-picture footer")).toContain("k1 = y, k2 = y")
  })

  it("keeps the keyboard's focus in the list of steps", async () => {
    const page = await open({ scenario: "model shards-move\n" })
    await page.locator('.model-step[data-line^="call"]').press("Enter")
    await page.keyboard.press("Enter")
    expect(await textOf(page, '[data-group="1"]')).toContain("frozen")
  })

  it("marks what a step changes in a model of each other layer", async () => {
    const page = await open({ scenario: "model lease\n" })
    const others = loadModels()
      .filter(({ layer }) => !["raft", "clocks", "shards", "transactions", "locks"].includes(layer))
    for (const [spec] of Map.groupBy(others, ({ layer }) => layer).values()) {
      await page.getByLabel(/^Model/).selectOption(spec!.name)
      expect(await page.locator(".model-lines li").count(), spec!.name).toBeGreaterThan(0)
      await page.locator(".model-step").first().click()
      expect(await page.locator(".model-lines .changed").count(), spec!.name).toBeGreaterThan(0)
    }
  })
})
