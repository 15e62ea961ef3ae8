import type { Page } from "playwright-core"
import { describe, expect, it } from "vitest"
import { offeredBugs } from "../../../../check/playground/search/bugs.ts"
import { playgroundData } from "../../../support/Playground.ts"
import { voteLines } from "../edits.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

const data = await playgroundData()

/** All bugs and models take minutes, so they run only with LOCKSTEP_SWEEP=1. */
const isSweep = process.env["LOCKSTEP_SWEEP"] === "1"
const bugs = offeredBugs(data).filter(({ id }) =>
  isSweep || ["C01", "C05", "C10", "Q02", "K08", "G07", "LK1", "TX1"].includes(id)
)
const sample = ["split-vote", "figure-8", "lease-new-leader", "kv-retry", "shards-move", "transactions-chain"]
const models = Object.values(data.models)
  .filter(({ distinct, name }) => distinct !== undefined && (isSweep || sample.includes(name)))

const firstVote = "servers 3\ntimeout s1\ndeliver RequestVoteRequest s1->s2\n"

const searchModel = async (page: Page, model?: string): Promise<void> => {
  await page.click(".checker-button")
  if (model !== undefined) await page.selectOption("[aria-label=Model]", model)
  await page.click("text=Search the model")
}

const text = async (page: Page, selector: string): Promise<string> =>
  await page.locator(selector).textContent({ timeout: 0 }) ?? ""

/** Runs in the page. The texts of the dialog that have the colour of a pass, or its mark. */
const greenTexts = () => {
  const dialog = document.querySelector("dialog")!
  dialog.style.outlineColor = "var(--good)"
  return [...dialog.querySelectorAll("*")]
    .filter((at) => getComputedStyle(at).color === getComputedStyle(dialog).outlineColor || /✓/.test(at.textContent))
    .map(({ textContent }) => textContent)
}

/** Replaces a part of the rule that granted the vote, and returns the line number of that part. */
const applyEdit = async (page: Page, from: RegExp, to: string): Promise<number> => {
  await page.keyboard.press("End")
  await page.click("text=Edit this rule")
  const rule = await page.inputValue(".why-editor textarea")
  await page.fill(".why-editor textarea", rule.replace(from, to))
  await page.click("text=Apply and replay")
  return data.texts["src/raft/Election.ts"]!.split("\n").findIndex((line) => from.test(line)) + 1
}

describe.skipIf(chromium === undefined)("the playground's model checker", () => {
  const open = usePlayground()

  it("reaches the pinned number of states of the models that it offers", async () => {
    const page = await open({ scenario: "servers 3\n" })
    await page.click(".checker-button")
    for (const { distinct, name } of models) {
      await page.selectOption("[aria-label=Model]", name)
      await page.click("text=Search the model")
      expect(await text(page, ".checker-status[data-verdict]"), name)
        .toContain(`no violation in ${distinct!.toLocaleString("en")} states, within the bounds above`)
    }
  })

  it("finds the bugs that it offers, and marks where each acts and what is lost", async () => {
    const page = await open({ scenario: "servers 3\n" })
    const stories: Record<string, string> = {}
    for (const { id, shownBy } of bugs) {
      await page.selectOption(".checker-picker select", id)
      await searchModel(page)
      expect(await text(page, ".checker-strip h2, .checker-status:not([data-verdict=found])[data-verdict]"), id)
        .toContain(`✗ ${shownBy.name}`)
      await page.click(".checker-loss button")
      expect(await text(page, ".checker-loss b"), id).toBe(await text(page, ".why-depth"))
      expect(await page.locator(".checker-cause").count(), id).toBe(1)
      stories[id] = await text(page, ".checker-strip")
      expect(await text(page, ".checker-cause"), id).not.toMatch(/actors|":|(Hear|Fail) /)
    }
    expect(stories).toMatchObject({
      C01: expect.stringMatching(/s1\.commitIndex is 1 instead of 0.*committed entry 1 .* is lost: s3 leads term 4/),
      C10: expect.stringMatching(/commitIndex is \d instead of \d.*is missing at s\d/),
      Q02: expect.stringMatching(/replies to a read that the rules in src\/ keep waiting.*stale read/),
      K08: expect.stringMatching(/instead of “.*EXPIRED.*from \{k=x\} to \{k=xx\}/),
      G07: expect.stringContaining("from {k1=x} to {}")
    })
  })

  it("plays a counterexample from the step on screen, and pauses at the violation", async () => {
    const page = await open({ scenario: `${firstVote}timeout s3\n`, mutant: "E07" })
    await page.keyboard.press("End")
    await page.click(".checker-button")
    await page.selectOption("[aria-label=Invariant]", "VoteOnce")
    await page.click("text=Search from here")
    expect(await text(page, ".checker-loss [aria-current] b")).toBe("Step 4")
    expect(await page.getByRole("button", { name: "Pause" }).count()).toBe(0)
  })

  it("is undecided when it is stopped", async () => {
    const page = await open({ scenario: "servers 3\n" })
    await searchModel(page)
    await page.click(".checker-status button")
    expect(await text(page, ".checker-status[data-verdict=undecided]")).toMatch(/^Undecided: the search was stopped/)
  })

  it("finds the violation that an edit causes", async () => {
    const page = await open({ scenario: firstVote })
    await applyEdit(page, voteLines.free, "const voteFree = true")
    await page.waitForSelector(".why-editor", { state: "detached", timeout: 0 })
    await searchModel(page)
    expect(await text(page, ".checker-strip")).toMatch(/VoteOnce.*the bug acts.*votedFor is s\d instead of s\d/)
  })

  it("finds the counterexample of an edit that only a model of the zoo shows, and passes it in no other", async () => {
    const page = await open({ scenario: "servers 3\nelect s1 by s2 s3\nreplicate s1 to s2 s3\nchange s1 to s1 s2\n" })
    await applyEdit(page, / \|\| !ConfigurationIsCommitted\(s\)/, "")
    await page.waitForSelector(".why-editor", { state: "detached", timeout: 0 })
    await searchModel(page, "one-to-three")
    expect(await text(page, ".checker-status[data-verdict]")).toMatch(/^No counterexample .* of 1 small model,/)
    await page.selectOption("[aria-label=Model]", "")
    await page.click("text=Search the model")
    expect(await text(page, ".checker-strip h2, .checker-status:not([data-verdict=found])[data-verdict]")).toMatch(/^✗/)
  })

  it("shows the progress of a harmless edit's search, and does not approve the edit", async () => {
    const page = await open({ scenario: firstVote })
    await applyEdit(page, voteLines.granted, "const voteGranted = voteFree && termOk && UpToDate(s, m)")
    await page.waitForSelector(".why-editor", { state: "detached", timeout: 0 })
    await searchModel(page)
    expect(await text(page, ".checker-status span")).toMatch(/^Model \d+ of \d+: /)
    expect(await text(page, ".checker-status[data-verdict]"))
      .toMatch(/^No counterexample was found.*does not show .* safe\. .*lockstep explore also runs the proof/)
    expect(await page.evaluate(greenTexts)).toEqual([])
    expect(await text(page, ".checker-report")).toMatch(/Progress in \d+ models that the search added/)
  })

  it("does not pass rules with which the run on screen violates an invariant", async () => {
    const page = await open({ scenario: `${firstVote}timeout s3\ndeliver RequestVoteRequest s3->s2\n` })
    await applyEdit(
      page,
      voteLines.free,
      "const voteFree = s.members.length > 2 || [null, m.source].includes(s.votedFor)"
    )
    await page.waitForSelector(".invariants-violated", { timeout: 0 })
    await page.keyboard.press("Home")
    await searchModel(page, "first-two")
    expect(await text(page, ".checker-status[data-verdict]"))
      .toMatch(/^Failed: the run on screen violates VoteOnce at step 4/)
  })

  it("fails an edit that grants no vote, and shows a run without progress", async () => {
    const page = await open({ scenario: firstVote })
    await applyEdit(page, voteLines.granted, "const voteGranted = false")
    await page.waitForSelector(".why-editor", { state: "detached", timeout: 0 })
    await searchModel(page, "first-term")
    expect(await text(page, ".checker-status[data-verdict]")).toMatch(/^Failed/)
    expect(await text(page, ".checker-report")).toMatch(/never reaches ALeader.*Violated: EventuallyLeader/)
    await page.click("text=Show the run")
    expect(await page.locator("dialog, .error-line span").count()).toBe(0)
    expect(await page.inputValue(".checker-picker select")).toBe("(edited)")
  })

  it("removes a passing result when the model or the rules change", async () => {
    const page = await open({ scenario: "servers 3\n" })
    await searchModel(page, "one-server")
    await page.waitForSelector("[data-verdict=exhausted]")
    expect(await page.evaluate(greenTexts)).toEqual([expect.stringMatching(/^Passed/)])
    expect(await text(page, ".checker-report")).toMatch(/Not checked.*bounds.*TLA\+.*rules that the search never ran/)
    await page.selectOption("[aria-label=Model]", "lost-batch")
    await page.waitForSelector("[data-verdict]", { state: "detached" })
    await page.click("text=Search the model")
    await page.waitForSelector("[data-verdict=exhausted]")
    // A link or the browser's history can change the rules behind the dialog.
    await page.selectOption(".checker-picker select", "C01", { force: true })
    await page.waitForSelector("[data-verdict]", { state: "detached" })
  })

  it.each([
    ["cannot be parsed", "const voteFree = = 1", /Unexpected token/],
    ["throws in this run", "const voteFree = s.nothing.here", /undefined/],
    ["throws only in other runs", "const voteFree = s.votedFor === null || s.nothing.here", /undefined/],
    ["assigns to its argument", "s0.currentTerm += 1; const voteFree = true", /must not change its arguments/],
    ["changes a list in a state", "s.votesGranted.push(s.id); const voteFree = true", /must not change its arguments/],
    ["misspells a field", "const voteFree = s.term + 1 > 0", /s has no such field. Its fields are .*currentTerm/],
    ["returns a server for a step", "if (s) return s; const voteFree = true", /wrong type: result.server is undefined/],
    ["lacks a closing brace", "const voteFree = true; if (voteFree) {", /a "{" has no matching "}"/],
    ["lacks an opening brace", "const voteFree = true; if (!voteFree) return undefined }", /a "}" has no matching/],
    ["removes a name that a later line uses", "const free = true", /causes an error at .*cannot use voteFree/],
    ["loops for ever", "while (true); const voteFree = true", /does not terminate/],
    ["recurses for ever", "const f = () => f() + 1; const voteFree = f()", /stack|does not terminate/],
    ["never returns from a built-in", "const voteFree = /^(a+)+$/.test('a'.repeat(99) + 'b')", /did not return/]
  ])("refuses an edit that %s, names its place, and keeps working", async (_, line, reason) => {
    const page = await open({ scenario: firstVote })
    const place = await applyEdit(page, voteLines.free, line)
    const error = await text(page, ".why-editor-actions [role=alert]")
    expect(error).toContain(`src/raft/Election.ts:${place}:`)
    expect(error).toMatch(reason)
    await page.click("text=Cancel")
    await page.keyboard.press("ArrowLeft")
    expect(await text(page, ".why-depth")).toBe("Step 1")
    expect(await page.inputValue(".checker-picker select")).toBe("")
  })
})
