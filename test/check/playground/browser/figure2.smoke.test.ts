import { describe, expect, it } from "vitest"
import { settled } from "../../../support/Chromium.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

const scenario = `servers 3
timeout s1
timeout s2
deliver RequestVoteRequest s1->s3
deliver RequestVoteRequest s2->s3
`

describe.skipIf(chromium === undefined)("the panel of Figure 2 (needs Chromium)", () => {
  const open = usePlayground()

  it("lights the rules that fire, and leads from a rule to its code, its proof and its bug", async () => {
    const page = await open({ scenario })
    const panel = page.getByRole("region", { name: "Figure 2" })
    const texts = (selector: string): Promise<Array<string>> => panel.locator(selector).allInnerTexts()
    const press = async (name: string | RegExp): Promise<void> => {
      await panel.getByRole("button", { name, exact: true }).click()
      await settled(page)
    }
    expect(await texts(".figure2-on")).toEqual([])
    await page.keyboard.press("End")
    await settled(page)
    expect(await texts(".figure2-on")).toEqual(["F1", "RV2"])
    expect(await texts(".figure2-effect")).toContain("s3 refuses: it has voted for s1.")

    await press(/^RV2: /)
    for (const language of ["TypeScript", "TLA+"]) {
      await press(language)
      expect(await texts(".figure2-marked")).toEqual([expect.stringContaining("Fig2.RV2")])
    }
    await press("Proof")
    expect(await texts(".why-code")).toContainEqual(expect.stringContaining("HasVoteLeft(A, v, c) =="))
    await press("Without it")
    await press("Inject bug E07")
    expect(await page.getByRole("dialog", { name: "Model checker" }).innerText()).toContain("Bug E07")
    await page.keyboard.press("Escape")
    expect(await texts(".figure2-effect")).toContain("s3 votes for s2.")

    await press("State")
    expect(await texts(".figure2-lit .figure2-name")).toEqual(["votedFor"])
    await press("Messages")
    expect(await texts(".figure2-lit .figure2-name")).toEqual(["term", "source", "lastLogIndex", "lastLogTerm"])

    expect(await texts(".figure2-injected")).toEqual([expect.stringContaining("Bug E07 breaks the rule RV2.")])
    await press("Remove the bug")
    await press("This step")
    expect(await texts(".figure2-effect")).toContain("s3 refuses: it has voted for s1.")
  })
})
