import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { linkRules } from "../../../../check/playground/page/engine/Rules.ts"
import { fragmentOf } from "../../../../check/playground/page/frame/link.ts"
import { parseLesson } from "../../../../check/playground/page/lessons/parseLesson.ts"
import { routesOf } from "../../../../check/playground/page/lessons/routes.ts"
import { playgroundData } from "../../../support/Playground.ts"
import type { Visit } from "../../../support/Playground.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { userOf } from "./user.ts"

const data = await playgroundData()
const parts = Object.entries(data.lessons).map(([id, text]) => parseLesson(id, text))

const controls = ":is(a, button, select, input, summary, [role=button]):visible"
const phone = { width: 390, height: 844 }

const choose = (page: Page, id: string): Promise<unknown> => page.selectOption(".lesson-picker select", id)

/** The client and the servers, as a screen reader gets them. */
const stage = `[...document.querySelectorAll(".stage-client, .stage-server")].map((e) => e.ariaLabel).join("; ")`
const panels = `[...document.querySelectorAll(".panel:not(.lesson-bar)")].map((e) => e.classList[1]).join(" ")`
const overflow = "document.documentElement.scrollWidth - innerWidth"

/** The value of an expression at each paragraph, from the one on screen to the end of its chapter. */
const alongChapter = <A>(page: Page, expression: string): Promise<Array<A>> =>
  page.evaluate(`(async () => {
    const chapter = () => document.querySelector(".lesson-picker select").value
    const [first, values] = [chapter(), []]
    while (chapter() === first) {
      values.push(${expression})
      document.querySelector(".lesson-next").click()
      await new Promise((done) => setTimeout(done))
    }
    return values
  })()`)

describe.skipIf(chromium === undefined)("the simple view (needs Chromium)", () => {
  const visit = usePlayground()
  /** With reduced motion, Next goes straight to the end of a paragraph. */
  const open = async (options?: Visit): Promise<Page> => {
    const page = await visit(options)
    await page.emulateMedia({ reducedMotion: "reduce" })
    return page
  }

  it("opens with five controls and a stage that takes most of the window, one click from the full view", async () => {
    const page = await open()
    expect(await page.locator(`${controls}:not(a)`).count()).toBe(5)
    const { height, width } = (await page.locator(".stage").boundingBox())!
    expect(width * height / (1366 * 768)).toBeGreaterThan(0.7)
    await page.getByRole("button", { name: "Full view" }).click()
    expect(await page.evaluate(panels)).toMatch(/cluster-logs.*invariants.*timeline/)
    await page.getByRole("button", { name: "Simple view" }).click()
    expect(await page.evaluate(panels)).toBe("")
  })

  it("shows the values and the replies of the run, and leads from chapter to chapter in both directions", async () => {
    const page = await open()
    expect(await alongChapter(page, stage)).toEqual([
      "Client; s1: value empty",
      "Client: 8 is saved.; s1: value 8",
      "Client: It is 8.; s1: value 8",
      "Client: No answer!; s1: crashed"
    ])
    expect((await alongChapter(page, stage)).at(-1)).toBe("Client: Waiting…; s1: crashed; s2: value 5; s3: value 8")
    const raft = await alongChapter<string>(page, stage)
    expect(raft[2]).toMatch(/^Client: Waiting…; s1: leader, value 8;/)
    expect(raft[3]).toMatch(/^Client: 5 is saved.; s1: leader, value 5;/)
    expect(raft.at(-1)).toBe("Client: It is 5.; s1: crashed; s2: leader, value 5; s3: follower, value 5")
    await page.keyboard.press("ArrowLeft")
    expect(await page.evaluate(stage)).toBe(raft.at(-1))
  })

  it("shows the same values when animations are on", async () => {
    const page = await visit()
    await choose(page, "00b-copies")
    await page.keyboard.press("ArrowRight")
    await page.keyboard.press("ArrowRight")
    await page.locator(`.stage-token[data-kind="lost"]`).waitFor()
    expect(await page.evaluate(stage)).toBe("Client: Waiting…; s1: value 5; s2: value 5; s3: value 8")
  })

  it("shows a panel at the paragraph that explains it", async () => {
    const page = await open()
    await choose(page, "02c-the-panels")
    expect(await alongChapter(page, panels))
      .toEqual(["timeline", "cluster-messages", "figure2", "why", "cluster-logs", "invariants"])
    await choose(page, "06a-figure-8")
    expect(await alongChapter(page, panels)).toEqual(Array.from({ length: 15 }, (_, n) => n === 5 ? "why" : ""))
  })

  it("starts each chapter with few controls, and switches each part to the full view and back", async () => {
    const page = await open()
    for (const { challenge, id } of parts) {
      await choose(page, id)
      const simple = await page.locator(controls).count()
      expect.soft(simple, id).toBeLessThanOrEqual(challenge !== undefined ? 40 : id === "02c-the-panels" ? 8 : 5)
      await page.keyboard.press("v")
      expect(await page.evaluate(panels), id).toMatch(/invariants.*timeline.*why/)
      await page.keyboard.press("v")
      expect(await page.locator(controls).count(), id).toBe(simple)
    }
  })

  it.each([
    ["03a-crash-and-restart", 4, ".rows", /^Disk.* Memory term vote .* s1 2 s2 no-op term 1 x term 1 0 s2/],
    ["07a-snapshots", 4, ".rows", /s1 snapshot: a b c to index 4, term 1 d .* s3 no-op term 1 1 chunk 0$/],
    ["09a-joint-consensus", 2, ".majorities", /^Old group s1s2s3 .* 1 of 3: no majority New .* 3 of 3: a majority$/],
    ["09a-joint-consensus", 3, ".majorities", /^Old group s1s2s3 .* 2 of 3: a majority New/],
    ["11a-sessions", 4, ".rows", /s2 no-op term 1 open term 1 k\+x #1 no-op term 2 k\+x #1 k=x/],
    ["12a-shard-migration", 1, ".shard-picture", /session 101, saved: #1 → OK .* Client c1 waits for #1/],
    ["12a-shard-migration", 3, ".shard-client", /\(OK\), not yet received g1 refuses request 1 .*WRONG_GROUP$/],
    ["12a-shard-migration", 4, ".shard-client", /\(OK\), not yet received g2 refuses request 1 .*WRONG_GROUP$/],
    ["13c-truncation", 2, ".area-violations", /Violated: CommittedIsDurable/]
  ])("draws what %s teaches in paragraph %i", async (lesson, paragraph, selector, text) => {
    const texts = await alongChapter<string>(await open({ lesson }), `document.querySelector("${selector}").innerText`)
    expect(texts[paragraph]!.replaceAll(/\s+/g, " ").trim()).toMatch(text)
  })

  it("has the controls that solve a challenge", async () => {
    const page = await open()
    await choose(page, "01c-no-leader")
    for (const id of ["s2", "s3", "s1"]) {
      await page.click(`.stage [data-server=${id}] .stage-body`, { force: true })
      for (let term = 1; term <= 3; term++) await page.getByRole("button", { name: "Time out" }).click()
    }
    expect(await page.innerText(".lesson-text")).toContain("Solved")
  })

  it("has a control for each step of the solution of each challenge", async () => {
    const page = await open()
    const user = await userOf(page)
    for (const part of parts.filter(({ challenge }) => challenge !== undefined)) {
      const routes = routesOf(part, linkRules(data, part.mutant === undefined ? {} : { mutant: part.mutant }).engine)
      await choose(page, part.id)
      for (const command of routes.at(-1)!.slice(routes[0]!.length)) {
        expect.soft(await user.give(command), `${part.id}: ${command}`).toBe(true)
      }
      expect.soft(await page.innerText(`[data-view="simple"] .lesson-text`), part.id).toContain("Solved")
    }
  })

  it("switches to the full view for a link that leaves its chapter", async () => {
    const page = await open({ hash: await fragmentOf({ text: "servers 3\ntimeout s2", lesson: "01a-election" }) })
    expect(await page.evaluate(panels)).toContain("timeline")
  })

  it("fits the width of a phone, as the full view does", async () => {
    const page = await open({ viewport: phone })
    for (const id of ["00c-how-raft-agrees", "02c-the-panels", "03a-crash-and-restart", "12b-transaction"]) {
      await choose(page, id)
      expect((await page.locator(".lesson-picker select").boundingBox())!.width, id).toBeGreaterThan(150)
      expect(new Set(await alongChapter(page, overflow)), id).toEqual(new Set([0]))
    }
  })
})
