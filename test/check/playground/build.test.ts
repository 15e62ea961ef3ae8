// The page runs the code that is served: its texts are the sources, and compiling them changes no step.
import { readFileSync } from "node:fs"
import { gzipSync } from "node:zlib"
import { describe, expect, it } from "vitest"
import { choicesOf } from "../../../check/models/scenarios/runner/ModelRun.ts"
import * as real from "../../../check/models/scenarios/runner/Stepper.ts"
import type { Moment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { link } from "../../../check/playground/page/engine/link.ts"
import { compileRules, linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { playgroundData, playgroundPage } from "../../../check/playground/playgroundPage.ts"
import { ruleFiles, specFileOf } from "../../../check/playground/ruleFiles.ts"
import { Random } from "../../../check/tools/support/Random.ts"
import { long } from "../../support/long.ts"
import { sized } from "../../support/tier.ts"

const page = await playgroundPage()
const data = await playgroundData()
const rules = linkRules(data)

describe("The playground's page", () => {
  it("has at most 1 MB, and 480 kB gzipped", () => {
    expect(Buffer.byteLength(page)).toBeLessThanOrEqual(1_000_000)
    expect(gzipSync(page).length).toBeLessThanOrEqual(480_000)
  })

  it("has each rule file and its specification byte for byte", () => {
    const source = (file: string): string => readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8")
    const files = [...ruleFiles, ...ruleFiles.map(specFileOf)]
    expect(data.texts).toEqual(Object.fromEntries(files.map((file) => [file, source(file)])))
  })

  it("has no second copy of the rules in its code", () => {
    const rule = /role:[`"]preCandidate[`"],votesGranted/
    expect(rules.plainCode["src/raft/Election.ts"]?.replaceAll(" ", "")).toMatch(rule)
    expect([page, ...Object.values(data.modules)].some((code) => rule.test(code))).toBe(false)
  })

  it("refuses an unknown mutant", () =>
    expect(() => compileRules(data, { mutant: "X99" })).toThrow("the playground has no mutant X99"))
})

const commandAt = (moment: Moment, random: Random): string | undefined => {
  if (moment.kind === "model") return random.of(choicesOf(moment))
  const { ids, inFlight } = moment
  if (inFlight.length > 0 && random.percent(80)) {
    return `deliver ${real.messageName(moment, random.of(inFlight).position)}`
  }
  const leader = ids.findLast((id) => moment.servers.get(id)?.role === "leader")
  const other = random.of(ids)
  return leader === undefined || random.percent(15)
    ? `${random.of(["timeout", "timeout", "restart", "snapshot", "contact-lost"])} ${other}`
    : random.of([
      `propose ${leader} v${moment.depth}`,
      `heartbeat ${leader} @${moment.depth}`,
      `snapshot ${leader}`,
      `read ${leader}`,
      `transfer ${leader} to ${other}`,
      `change ${leader} to ${ids.filter((id) => id !== other).join(" ")}`,
      `finish-change ${leader}`
    ])
}

const stateOf = (moment: Moment): string =>
  JSON.stringify(moment.kind === "model" ? moment.world : [[...moment.servers], moment.sent.slice(-5), moment.ghost])

describe("On random runs, the page's rules take the steps of src, with and without probes", () => {
  const engines = [rules.engine, link(rules.plainCode)]

  it.each([
    ["servers 3", ["raft/Election", "raft/Commit", "raft/Snapshot", "raft/Membership", "raft/Read"]],
    ["servers 5", ["raft/Election", "raft/Replication", "raft/Transfer"]],
    ["model kv-retry", ["kv/Sessions", "kv/Client"]],
    ["model shards-move", ["shards/Group"]],
    ["model transactions", ["shards/Intents", "shards/Coordinator"]]
  ])("%s", long, (setup, files) => {
    const called = new Set<string>()
    for (let seed = 0; seed < sized(2, 4); seed++) {
      const random = new Random(seed)
      let expected = real.begin([setup])
      let found = engines.map((engine) => engine.begin([setup]))
      for (let n = 0; n < 200; n++) {
        const command = commandAt(expected, random)
        if (command === undefined || real.whyNot(expected, command) !== undefined) continue
        expected = real.step(expected, command).at(-1)!
        const before = found
        const { calls, result } = rules.record(() =>
          engines.map((engine, k) => engine.step(before[k]!, command).at(-1)!)
        )
        found = result
        for (const { file } of calls) called.add(file)
        expect(found.map(stateOf), `seed ${seed}: ${command}`).toEqual(engines.map(() => stateOf(expected)))
      }
    }
    expect([...called]).toEqual(expect.arrayContaining(files.map((file) => `src/${file}.ts`)))
  })
})
