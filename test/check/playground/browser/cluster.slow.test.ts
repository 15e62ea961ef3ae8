import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { chromium, usePlayground } from "./usePlayground.ts"

const row = ".cluster-row"

/** By keyboard, which also spares the frames that a click waits for. */
const press = (page: Page, name: string): Promise<void> =>
  page.press(`${row} button:text-is("${name}"), ${row} button[aria-label="${name}"]`, "Enter")

const statuses = (page: Page): Promise<Array<string>> =>
  page.evaluate(`[...document.querySelectorAll("${row} [data-server]")].map((server) => server.dataset.status)`)

const deliverAll = async (page: Page, times = 2): Promise<void> => {
  for (let n = 0; n < times; n++) await press(page, "Deliver all")
}

describe.skipIf(chromium === undefined)("the playground's cluster", () => {
  const open = usePlayground()

  const withLeader = async (): Promise<Page> => {
    const page = await open({ scenario: "servers 3\n" })
    await press(page, "Time out")
    await deliverAll(page, 4)
    return page
  }

  it("elects a leader by itself, and pauses when the window loses focus", async () => {
    const page = await open({ scenario: "servers 5\n" })
    await page.getByLabel("Speed").selectOption("10")
    await press(page, "Run")
    await page.waitForSelector('[data-status="leader"]')
    expect(await page.textContent(".cluster-run")).toBe("Pause")
    await page.evaluate(`dispatchEvent(new Event("blur"))`)
    expect(await page.textContent(".cluster-run")).toBe("Run")
  })

  it("draws a crashed leader as crashed, and says by keyboard why it takes no write", async () => {
    const page = await withLeader()
    expect(await statuses(page)).toEqual(["leader", "follower", "follower"])
    await press(page, "Crash")
    expect(await statuses(page)).toEqual(["crashed", "follower", "follower"])
    expect(await page.textContent(".cluster-logs")).not.toMatch(/★|matchIndex/)
    await page.locator('[data-command^="propose s1"]').press("Enter")
    expect(await page.getByRole("alert").textContent()).toContain("s1 is down")
  })

  it("duplicates and drops messages, and delivers none across a partition", async () => {
    const page = await withLeader()
    const rows = page.locator(".cluster-messages li")
    await press(page, "Write")
    await press(page, "Duplicate AppendEntries from s1 to s3")
    await press(page, "Drop AppendEntries from s1 to s2")
    expect(await rows.locator("b").allTextContents()).toEqual(["s1 → s3", "s1 → s3"])
    await press(page, "Isolate")
    const deliver = rows.first().getByText("Deliver")
    expect(await deliver.getAttribute("title")).toBe("a partition separates s1 from s3")
    await press(page, "Heal")
    await deliver.click()
    expect(await page.locator(".cluster-logs tbody tr").nth(2).locator(".cluster-entry").count()).toBe(2)
  })

  it("transfers leadership and changes the members through dialogs", async () => {
    const page = await withLeader()
    await press(page, "Members…")
    await page.getByRole("radiogroup", { name: "s3" }).getByLabel("learner").check()
    await press(page, "Change members")
    expect(await page.textContent(".cluster-logs header")).toContain("{s1 s2 s3} and {s1 s2}, learners s3")
    await deliverAll(page)
    await press(page, "Finish change")
    await deliverAll(page)
    await press(page, "Transfer…")
    await press(page, "To s2")
    await deliverAll(page, 3)
    expect(await statuses(page)).toEqual(["follower", "leader", "learner"])
  })

  it("marks the stale read that a bug allows, and finds the history not linearizable", async () => {
    const first = ["servers 3", "elect s1 by s2", "replicate s1 to s2 s3", "propose s1 x", "replicate s1 to s2 s3"]
    const second = ["elect s2 by s3", "replicate s2 to s3", "propose s2 y", "replicate s2 to s3"]
    const page = await open({ scenario: [...first, ...second, ""].join("\n"), mutant: "Q02" })
    await page.keyboard.press("End")
    await press(page, "Read")
    expect(await page.textContent(".cluster-verdict")).toBe("✕ not linearizable")
    expect(await page.locator(".cluster-history div").first().textContent()).toBe("✕ read → x")
  })

  it("shows a client's session and history, in which a retried append counts once", async () => {
    const page = await withLeader()
    await press(page, "Clients")
    await press(page, "Open a session at s1")
    await deliverAll(page)
    for (const name of ["Append", "Retry", "Get"]) await press(page, name)
    await deliverAll(page)
    expect(await page.locator(".cluster-history div").allTextContents()).toEqual(["c1 get k → x", "c1 append k x ok"])
    expect(await page.textContent(".cluster-verdict")).toBe("✓ linearizable")
  })
})
