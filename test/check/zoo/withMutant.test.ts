import { expect, test } from "vitest"
import type { CoreOptions } from "../runs/driver/coreAdapter.ts"
import { drive } from "../../../check/tools/driver/campaign/drive.ts"
import { long } from "../../support/long.ts"
import { withMutant } from "./withMutant.ts"
import { stepsToLoss } from "../tools/driver/scenarios/playing.ts"

/** The options change a core with PreVote, stickiness, pipelining and no-op entries, on datagrams. */
const cases: ReadonlyArray<readonly [id: string, scenario: string, options: CoreOptions, sizes: Array<number>]> = [
  ["E01", "forgotten-vote", { transport: "connections" }, [3, 5]],
  ["E01", "forgotten-vote", { transport: "calls", preVote: false }, [3, 5]],
  ["C01", "figure-8", { transport: "connections" }, [3, 5]],
  ["C01", "figure-8", { transport: "calls", preVote: false }, [3, 5]],
  ["E08", "erased-vote", { transport: "calls" }, [3, 5]],
  ["E04", "stale-candidate", {}, [3, 5]],
  ["E05", "short-candidate", {}, [3, 5]],
  ["E10", "duplicated-replies", {}, [5]]
]

test.each(cases)(
  "mutant %s causes a client-visible loss within 300 steps of %s: %j",
  (id, scenario, options, sizes) =>
    withMutant(id, options, async (adapter) => {
      for (const servers of sizes) expect(await stepsToLoss(scenario, adapter, servers)).toBeLessThan(300)
    })
)

test("only long-figure-8 fills a message that holds dozens of entries", () =>
  withMutant("C01", { maxBatchBytes: 150, maxInflight: 1000 }, async (adapter) => {
    expect(await stepsToLoss("figure-8", adapter, 3)).toBe(Infinity)
    expect(await stepsToLoss("long-figure-8", adapter, 3)).toBeLessThan(Infinity)
  }))

test(
  "a default campaign finds the mutant that commits an old entry by counting, and shows the loss",
  long,
  async () => {
    expect(await withMutant("C01", {}, drive)).toMatchObject({
      finding: { violation: { rule: "Fig2.L4" }, loss: { violation: { rule: "AppliedDiffers" } } }
    })
  }
)

test("an unknown mutant is an error", async () => {
  await expect(withMutant("Z99", {}, drive)).rejects.toThrow("no mutant Z99")
})
