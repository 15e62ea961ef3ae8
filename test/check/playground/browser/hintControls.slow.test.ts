import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { findWay } from "../../../../check/playground/page/lessons/findWay.ts"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { challengeIds, challengeOf, randomSteps } from "../challenges.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { press, textOf, userOf } from "./user.ts"

/**
 * Reads Hint as a student does, and presses the control that it names, until Hint has no step. Returns the
 * instructions. Throws unless the words fit exactly one visible control. This function runs in the page.
 */
const obeyHint = async (): Promise<Array<string>> => {
  const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)))
  const visible = (selector: string, within: ParentNode = document) =>
    [...within.querySelectorAll<HTMLElement>(selector)].filter((element) => element.checkVisibility())
  // The tabs of the code panel have the names of rules, such as Restart, and take no step.
  const buttons = (name: string, within?: ParentNode) =>
    visible("button:not(.lesson-bar *, .why-calls *)", within).filter(({ textContent }) => textContent === name)
  const instructions: Array<string> = []
  const click = async (controls: Array<HTMLElement>) => {
    const enabled = controls.filter(({ ariaDisabled }) => ariaDisabled !== "true")
    if (controls.length !== 1 || enabled.length !== 1) {
      throw new Error(`"${instructions.at(-1)}" names ${controls.length} controls, ${enabled.length} enabled`)
    }
    enabled[0]!.dispatchEvent(new MouseEvent("click", { bubbles: true }))
    await frame()
  }
  const obey = async (instruction: string) => {
    if (document.querySelector(".model-steps") !== null) {
      return click(visible(".model-step > span").filter(({ textContent }) => textContent.startsWith(instruction)))
    }
    const message = /^Press (\S+) on the (?:(\d+)\w\w )?(.+?) from (s\d) to (s\d)(?: in the list)?$/.exec(instruction)
    if (message !== null) {
      const [, name, place, kind, from, to] = message
      const rows = visible(".cluster-messages li").filter((row) =>
        row.querySelector("span")!.textContent.trim() === `${from} → ${to} ${kind}`
      )
      return click(rows.filter((_, n) => !place || n + 1 === Number(place)).flatMap((row) => buttons(name!, row)))
    }
    const [, selected = "", name, voters] = /^(?:Select (.+), and p|P)ress (.+?)(?: for the voters (.*)|, .*)?$/
      .exec(instruction)!
    for (const id of selected.match(/[cs]\d/g) ?? []) {
      await click(id.startsWith("c") ? buttons(id) : visible(`[data-server=${id}][role=button]`))
    }
    await click(buttons(name!))
    if (voters === undefined) return undefined
    for (const row of visible(".cluster-dialog [role=radiogroup]")) {
      row.querySelectorAll("input")[voters.includes(row.ariaLabel!) ? 0 : 2]!.click()
      await frame()
    }
    return click(buttons("Change members"))
  }
  while (instructions.length < 200) {
    do await frame()
    while (document.querySelector(".lesson-hint")?.textContent.startsWith("Searching"))
    const instruction = document.querySelector(".lesson-hint button")?.textContent
    if (instruction === undefined) break
    instructions.push(instruction)
    await obey(instruction)
  }
  return instructions
}

describe.skipIf(chromium === undefined)("Hint names exactly one visible control (needs Chromium)", () => {
  const visit = usePlayground()
  let tab: Promise<Page> | undefined
  /** Opens the run that has these commands after the challenge's start, in the simple view. */
  const open = async (lesson: string, commands: Array<string>): Promise<Page> => {
    const { after, engine } = challengeOf(lesson)
    const page = await (tab ??= visit())
    const hash = await fragmentOf({ text: engine.scenarioOf(after(commands)), lesson })
    expect(await (await userOf(page)).follow(new URL(hash, page.url()).href)).toBeFalsy()
    if (await page.innerText(".view-button") === "Simple view") await press(page, "Simple view")
    return page
  }
  /** The instructions that lead to the goal. */
  const solve = async (page: Page): Promise<Array<string>> => {
    await press(page, "Hint")
    const instructions = await page.evaluate(obeyHint)
    expect(await textOf(page), instructions.join("; ")).toContain("Solved")
    return instructions
  }

  it.each(challengeIds)("at each step of the solution of %s", async (id) => {
    expect((await solve(await open(id, []))).join()).not.toContain("Full view")
  })

  it.each(challengeIds)("at each step after random steps in %s", async (id) => {
    const challenge = challengeOf(id)
    let runs = 0
    for (let seed = 0; runs < 3; seed++) {
      expect(seed, "too few random runs can be solved").toBeLessThan(40)
      const commands = randomSteps(id, seed, 2 + seed % 3 * 3)
      // Where the adapted solution fails, the page would search for a long time.
      const way = await findWay({ ...challenge, moment: challenge.after(commands) }, async () => ({ explorations: [] }))
      if (way === undefined) continue
      await solve(await open(id, commands))
      runs++
    }
  })

  it("after Deliver all twice in split-the-cluster, whose simple view lacks Finish change", async () => {
    const page = await open("09c-split-the-cluster", [])
    for (let n = 0; n < 2; n++) await press(page, "Deliver all")
    expect((await solve(page)).join("; ")).toMatch(/Press Full view.*; Select s1, and press Finish change/)
  })

  it("of two RequestVotes on one link in longest-log", async () => {
    const page = await open("05b-longest-log", ["timeout s1", "timeout s1"])
    expect((await solve(page))[0]).toBe("Press Deliver on the 1st RequestVote from s1 to s3 in the list")
  })

  it("for a message below the first twenty", async () => {
    const page = await open("13i-old-reply", Array.from({ length: 6 }, () => "heartbeat s1"))
    expect((await solve(page)).at(-1)).toContain("AppendEntries reply from s2 to s1")
  })

  it("after a partition, in a challenge whose simple view lacks Heal", async () => {
    const instructions = await solve(await open("08d-depose-a-leader", ["partition s1"]))
    expect(instructions.join("; ")).toMatch(/^Press Full view.*; Press Heal/)
  })
})
