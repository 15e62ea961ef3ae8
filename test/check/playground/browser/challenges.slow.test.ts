import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { challengeIds, challengeOf } from "../challenges.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { press, userOf } from "./user.ts"

const textOf = (page: Page): Promise<string> => page.innerText(".lesson-text")
const pressHint = (page: Page): Promise<void> => page.click(`.lesson-bar button:has-text("Hint")`)

/** Takes as many of Hint's steps as it announces, and returns them. */
const followHint = async (page: Page): Promise<Array<string>> => {
  await pressHint(page)
  const count = Number.parseInt(await page.innerText(".lesson-hint:has(button)"), 10) || 1
  return page.evaluate(async (count) => {
    const steps = []
    for (let n = 0; n < count; n++) {
      const button = document.querySelector<HTMLElement>(".lesson-hint button")!
      steps.push(button.textContent)
      button.click()
      await new Promise((done) => requestAnimationFrame(() => setTimeout(done)))
    }
    return steps
  }, count)
}

describe.skipIf(chromium === undefined)("challenges in the page (needs Chromium)", () => {
  const visit = usePlayground()
  let tab: Promise<Page> | undefined
  /** Follows a link to the run that has these commands after the challenge's start. */
  const open = async (lesson: string, commands: Array<string>): Promise<Page> => {
    const { after, engine } = challengeOf(lesson)
    const page = await (tab ??= visit())
    const hash = await fragmentOf({ text: engine.scenarioOf(after(commands)), lesson })
    expect(await (await userOf(page)).follow(new URL(hash, page.url()).href)).toBeFalsy()
    return page
  }

  it.each([
    ["10b-stale-read", "partition s1; elect s2 by s3; replicate s2 to s3; read s1"],
    [
      "10b-stale-read",
      "partition s1; elect s2 by s3; replicate s2 to s3; propose s2 y; deliver AppendEntriesRequest s2->s3; restart s2; elect s3 by s2; replicate s3 to s2; read s1"
    ],
    ["04b-two-leaders", "elect s2 by s1; timeout s3; elect s3 by s1"],
    [
      "09b-replace-all-servers",
      "change s1 to s3; replicate s1 to s2 s3; finish-change s1; replicate s1 to s3; timeout s3"
    ]
  ])("%s replays a link to a near miss, and does not call it solved", async (id, commands) => {
    const page = await open(id, commands.split("; "))
    expect(await textOf(page)).toMatch(/^Challenge\. /)
  })

  it.each(challengeIds)("%s is solved by Hint after a step beside the solution", async (id) => {
    const { after, engine, solution } = challengeOf(id)
    const start = after([])
    const steps = start.kind === "model"
      ? engine.choicesOf(start)
      : ["heartbeat s1", "heartbeat s2", "timeout s2"].filter((step) => engine.whyNot(start, step) === undefined)
    const page = await open(id, [steps.find((step) => step !== solution[0])])
    await followHint(page)
    expect(await textOf(page)).toContain("Solved")
  })

  it("lead by Hint to a stale read that misses a write", async () => {
    const page = await open("10b-stale-read", ["partition s1"])
    const steps = await followHint(page)
    expect(await textOf(page)).toContain("Solved")
    expect(steps.join("; ")).toMatch(/s2, and press Write.*s1, and press Read$/)
  })

  it("lead by Hint to a stale read after s2 has timed out and all messages have arrived", async () => {
    const page = await open("10b-stale-read", ["timeout s2"])
    const deliverAll = page.locator(`button[aria-disabled=false]:has-text("Deliver all")`)
    while (await deliverAll.count() > 0) await deliverAll.click()
    await followHint(page)
    expect(await textOf(page)).toContain("Solved")
    expect(await page.innerText(".cluster-verdict")).toBe("✕ not linearizable")
  })

  it.each([
    ["08d-depose-a-leader", "crash s1", "s1 has crashed"],
    ["08e-depose-with-pre-vote", "crash s1; restart s1; elect s2 by s1", "s1 has crashed"],
    ["01c-no-leader", "elect s1 by s2", "a server has been leader"],
    ["02b-two-servers-down", "restart s3; restart s4; heartbeat s1; replicate s1 to s3", "x is already committed"],
    [
      "02b-two-servers-down",
      "restart s3; restart s4; restart s5; elect s3 by s4 s5; replicate s3 to s4 s5",
      "another entry has replaced x"
    ],
    ["04c-lost-write", "replicate s1 to s2", "x is committed"]
  ])("%s says after %j why the run cannot succeed, and offers Start over", async (id, commands, reason) => {
    const page = await open(id, commands.split("; "))
    expect(await textOf(page)).toContain(`cannot solve the challenge, because ${reason}`)
    await page.getByRole("button", { name: "Start over" }).click()
    expect(await textOf(page)).toMatch(/^Challenge\. /)
  })

  it.each([
    ["06c-commit-by-counting", [], "every later leader has x"],
    ["05b-longest-log", ["heartbeat s2"], "no server that lacks x"]
  ])("%s says after %j and three presses of Deliver all that the run cannot succeed", async (id, commands, reason) => {
    const page = await open(id, commands)
    for (let n = 0; n < 3; n++) await press(page, "Deliver all")
    expect(await textOf(page)).toMatch(new RegExp(`cannot solve the challenge, because .*${reason}`))
  })

  it("say that no way is left if the model checker has tried every step", async () => {
    const page = await open("15b-lost-update", [
      "release Anna",
      "take Anna",
      "release Anna",
      "take Anna",
      "release Anna"
    ])
    await pressHint(page)
    await page.waitForSelector(`.lesson-hint:has-text("none leads to the goal")`)
  })

  it("say that Hint has not looked far if it finds no way", async () => {
    const page = await open("14c-blue-then-red", ["crash s1"])
    await pressHint(page)
    await page.waitForSelector(`.lesson-hint:has-text("A short search found no way")`)
    expect(await page.locator(".lesson-hint button").count()).toBe(0)
  })
})
