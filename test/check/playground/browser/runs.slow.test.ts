import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { readdirSync, readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { runScenario } from "../../../../check/models/scenarios/runner/Scenario.ts"
import { projectJar } from "../../../../check/models/compare/TlcModel.ts"
import { replayInTlc } from "../../../../check/models/scenarios/runner/TlcReplay.ts"
import { chromium, usePlayground } from "./usePlayground.ts"
import { userOf } from "./user.ts"
import { hasJava } from "../../../support/hasJava.ts"

const execute = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

const directory = new URL("../../../../check/models/scenarios/", import.meta.url)

/** The state in which `lockstep scenario` ends. The text must pass. */
const finalState = (text: string) => {
  const { cluster: { down, sent, servers }, differences, violations } = runScenario(text, "exported.txt")
  expect(differences, text).toEqual([])
  return { down, sent, servers, violated: violations.length > 0 }
}

const starts = [
  "servers 3",
  "servers 3\nelect s1 by s2",
  "servers 3\nelect s1 by s2\nreplicate s1 to s2\ndrop all",
  "servers 3\npre-vote\ncheck-quorum",
  "servers 5\nbatch-bytes 1\nelect s2 by s1 s3\nreplicate s2 to s1 s3",
  "servers 4\nfirst s1 s2 s3\napply-alone\nelect s1 by s2\nreplicate s1 to s2"
]

describe.skipIf(chromium === undefined)("runs in the playground", () => {
  const open = usePlayground()
  const runs: Array<{ link: string; text: string; screen: string }> = []

  it("every scenario opens to the final state of lockstep scenario", async () => {
    const user = await userOf(await open())
    await user.lookAway()
    const names = readdirSync(directory).filter((name) => name.endsWith(".txt"))
    expect(names.length).toBeGreaterThan(30)
    for (const name of names) {
      const text = readFileSync(new URL(name, directory), "utf8")
      expect(await user.paste(text), name).toBeUndefined()
      const { down, sent, servers } = runScenario(text, name).cluster
      expect(finalState(await user.scenarioText()), name).toMatchObject({ down, sent, servers })
    }
  })

  it("200 runs of random clicks pass lockstep scenario, and reopen from their links", async () => {
    const user = await userOf(await open())
    await user.lookAway()
    for (let seed = 1; seed <= 200; seed++) {
      await user.paste(starts[seed % starts.length]!)
      expect(await user.clickAround(seed * 7919, 8, true), `seed ${seed}`).toBeUndefined()
      const run = { link: await user.link(), text: await user.scenarioText(), screen: await user.screen() }
      expect(finalState(run.text).violated, run.text).toBe(false)
      runs.push(run)
    }
    for (const { link, screen, text } of runs) {
      expect(await user.follow(link), text).toBeUndefined()
      expect([await user.scenarioText(), await user.screen()]).toEqual([text, screen])
    }
    const verbs = new Set(runs.flatMap(({ text }) => text.match(/^[a-z-]+/gm)))
    expect([...verbs]).toEqual(expect.arrayContaining(
      ["deliver", "drop", "duplicate", "partition", "heal", "crash", "restart", "timeout", "heartbeat", "read"]
    ))
  })

  it.skipIf(!hasJava)("TLC accepts every step of those 200 runs", async () => {
    expect(runs).toHaveLength(200)
    const courses = runs.flatMap(({ text }) => runScenario(text, "exported.txt").courses)
    expect(await execute(Effect.flatMap(projectJar, (jar) => replayInTlc(courses, jar)))).toEqual([])
  })

  it("a link of 100 random steps has at most 1,000 characters", async () => {
    const page = await open({ scenario: "servers 5" })
    const user = await userOf(page)
    await user.lookAway()
    await user.clickAround(1, 100, false)
    expect(Number(await page.locator(".timeline input").inputValue())).toBeGreaterThanOrEqual(100)
    expect((await user.link()).length).toBeLessThanOrEqual(1000)
  })
})
