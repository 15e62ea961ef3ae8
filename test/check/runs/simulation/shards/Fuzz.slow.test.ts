// Goal: random runs of a sharded cluster violate nothing, and detect bugs in shard migration.
// Method: a few runs of the unchanged code, and runs with injected bugs.
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { readModes } from "../../../../../src/client/ReadMode.ts"
import type { ReadMode } from "../../../../../src/client/ReadMode.ts"
import { readTrace } from "../../../../../check/runs/trace/TraceReader.ts"
import { headerOf, linesOf, traceText } from "../../../../../check/runs/trace/TraceWriter.ts"
import { makeMutant } from "../../../../../check/zoo/mutants/Workshop.ts"
import { duration } from "../../../../../check/runs/simulation/replicas/Fuzz.ts"
import type { RuntimeFuzzResult } from "../../../../../check/runs/simulation/replicas/Fuzz.ts"
import type { Conditions } from "../../../../../check/runs/simulation/replicas/Network.ts"
import { fuzzShards } from "../../../../../check/runs/simulation/shards/Fuzz.ts"
import { mistakes } from "../../../zoo/simulation/shardMutants.ts"
import { shardedPlans } from "../../../../../check/runs/simulation/shards/Plan.ts"
import { gates, leastRuns, missedGates } from "../../../../../check/runs/simulation/shards/CoverageGates.ts"
import type { ShardedRunResult } from "../../../../../check/runs/simulation/shards/Run.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const project = fileURLToPath(new URL("../../../../../", import.meta.url))

describe("Random runs of a sharded cluster", () => {
  it("violate nothing, move shards, and leave a trace of each group", async () => {
    const all: Array<ShardedRunResult> = []
    const { failure, richness } = await fuzzShards({ servers: 3, runs: 6, seed: 1, onRun: (run) => all.push(run) })
    expect(failure).toBeUndefined()
    expect(all).toHaveLength(6)
    expect(richness["shardsMovedUnderLoad"]).toBeGreaterThan(0)
    const reads = (mode: ReadMode) => all.reduce((sum, { counts }) => sum + (counts[`reads.${mode}`] ?? 0), 0)
    for (const mode of readModes) expect(reads(mode), mode).toBeGreaterThan(0)
    for (const { logs, settings } of all) {
      expect([...logs.keys()]).toEqual(["controller", "1", "2", "3"])
      for (const { ids, sent, steps } of logs.values()) {
        const trace = Result.getOrThrow(
          readTrace(traceText(headerOf(ids, settings, 1, {}), linesOf(sent, steps)), "run")
        )
        expect(trace.steps.length + trace.lost).toBe(steps.length)
      }
    }
  })

  it("violate nothing when servers lose a disk or one group's data", async () => {
    const { failure, richness } = await fuzzShards({ servers: 3, runs: 3, seed: 1, weather: "disks" })
    expect(failure).toBeUndefined()
    for (const what of ["disksReplaced", "disks.ofOneGroup"]) expect(richness[what], what).toBeGreaterThan(0)
  })

  it("are the same with the same seed", async () => {
    const stories = async () => {
      const found: Array<string> = []
      await fuzzShards({ servers: 1, runs: 2, seed: 3, onRun: ({ story }) => found.push(story) })
      return found
    }
    expect(await stories()).toEqual(await stories())
  })

  it("fail if they miss a coverage gate", () => {
    const plenty = Object.fromEntries(Object.keys(gates).map((name) => [name, 1e6]))
    expect(missedGates(plenty, 1000, 1e6)).toEqual([])
    expect(missedGates({ ...plenty, retriesAfterMove: 0 }, 1000, 1e6)).toEqual([
      `retriesAfterMove: 0.00 per 1,000 steps, at least ${gates["retriesAfterMove"]} expected`
    ])
  })
})

describe("Plans of runs", () => {
  it("lose and duplicate enough messages for the gates, in the smallest gated batch", async () => {
    // Each percent of the network's makes at least so many per 1,000 steps.
    const perPercent = 7.5
    for (let seed = 0; seed < 25; seed++) {
      const networks = (await fc.sample(shardedPlans(3, duration), { seed, numRuns: leastRuns })).map(({ network }) =>
        network
      )
      const mean = (percent: (network: Conditions) => number) =>
        networks.reduce((sum, network) => sum + percent(network), 0) / leastRuns
      expect(perPercent * mean(({ lossPercent }) => lossPercent), `lost, seed ${seed}`).toBeGreaterThan(gates["lost"]!)
      expect(perPercent * mean(({ repeatPercent }) => repeatPercent), `repeated, seed ${seed}`).toBeGreaterThan(
        gates["repeated"]!
      )
    }
  })
})

describe("A mistake is found", () => {
  const folder = temporaryDirectory()

  for (const [n, [title, { edits, properties }]] of Object.entries(mistakes).entries()) {
    it(title, () => {
      const ran = spawnSync(
        process.execPath,
        [
          "--import",
          join(project, "check/zoo/hooks.ts"),
          join(project, "test/check/runs/simulation/shards/unshrunk.ts")
        ],
        {
          encoding: "utf8",
          env: { ...process.env, LOCKSTEP_MUTANT: makeMutant(join(folder, String(n)), title, edits) }
        }
      )
      const { failure } = JSON.parse(ran.stdout) as RuntimeFuzzResult
      expect(properties, ran.stderr).toContain(failure?.property)
    })
  }
})
