// The fragments are addresses that the playground of 0.11.0 has written.
import { describe, expect, it } from "vitest"
import { chromium, usePlayground } from "./usePlayground.ts"
import { textOf, userOf } from "./user.ts"

const pausedHolder =
  "#run=eJx1zDEOgzAMheGdU1iZGRqYM9BrIAYXPKCYOMKpev0m8cz26enXu-QgBpY9Kux8UioaVrekhG50b_m4DZhQKfgXZPxWrH7a4HefhTTMA4tEaPlQMJLpJjxMGVXBT1bVN4saetPQn54mU7_6A6CSN4s&lesson=15a-paused-lock-holder"
const solvedChallenge =
  "#run=eJxNzDEOgzAMheE9p7AyMzR0zkDX9gaIwQUPKCZG2IjrlyRLt2_439tOw2zweQe3yUIMLHNSmHmlbBpHP-SMvvMv-foJmFAphgfseN4YQz_BdaxGGp-ORRKU3BkmajoIl6YdVSH0rbrfWlRQm4L69Ke6-wHm4jTV&lesson=15b-lost-update"
const repeatedTakes = "#run=eJzLzU9JzVHIyU_OLubKyc_PVkg25CpJzE4F0UWpeanlaIyc1MRisCREsRFUsRFCygjDHAB-dh_Z"
/** `model locks`: c1 looks, takes, reads, writes after the lock has expired, and releases. */
const writeAfterExpiry = "#run=eJzLzU9JzVHIyU_OLubKyc_PVkg25CpJzE4F0UWpiSkguiCxuFjBiKu8KLMEKp6TmlgMZgIAnP0UIw"
/** `model locks-asked`, which no longer exists. */
const deletedModel = "#run=eJzLzU9JzVHIyU_OLtZNLM5OTeECkgrJRlwZ-TkpIDqlKLEcRCfn56VlFuWCmADa1hEL"

describe.skipIf(chromium === undefined)("a link of 0.11.0", () => {
  const open = usePlayground()

  it.each([
    [2, "Anna takes the lock."],
    [3, "Anna reads the counter"],
    [4, "Before she can write"],
    [6, "The lock is free, so Bob takes it"],
    [10, "Bob adds 1 twice"],
    [11, "Anna wakes and writes 1"]
  ])("to step %i of the paused holder opens the same paragraph", async (step, paragraph) => {
    const page = await open({ hash: `${pausedHolder}&step=${step}` })
    expect(await page.getByRole("alert").count()).toBe(0)
    expect(await textOf(page)).toContain(paragraph)
  })

  it("that solves the challenge on a lost update still solves it", async () => {
    const page = await open({ hash: solvedChallenge })
    expect(await page.getByRole("alert").count()).toBe(0)
    expect(await page.innerText(".area-lesson")).toContain("Solved")
  })

  it("opens a run with three acquisitions and two renewals, as the model allowed", async () => {
    const page = await open({ hash: repeatedTakes })
    expect(await page.getByRole("alert").count()).toBe(0)
    expect((await (await userOf(page)).scenarioText()).match(/^(look|take|renew) /gm))
      .toEqual(["take ", "renew ", "renew ", "take ", "take "])
  })

  it.each([writeAfterExpiry, deletedModel])("opens the lesson, if the rules refuse its run (%#)", async (hash) => {
    const page = await open({ hash })
    expect(await page.getByRole("alert").textContent()).toContain("which changed after version 0.11.0")
    expect(await textOf(page)).toContain("Anna and Bob both add to a counter")
  })
})
