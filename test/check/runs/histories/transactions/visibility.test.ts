// Goal: the levels between read committed and snapshot isolation are decided correctly, on histories that tell them apart.
// Method: random histories with lagging reads, compared with brute force.
import { expect, test } from "vitest"
import { campaign, distinctLevels, neighbours } from "../../../../../check/runs/histories/transactions/campaign.ts"
import type { CampaignOptions } from "../../../../../check/runs/histories/transactions/campaign.ts"
import { isOfVisibility, visibilities } from "../../../../../check/tools/transactions/history/levels.ts"
import { long } from "../../../../support/long.ts"

const pairs = neighbours.filter((pair) => pair.some(isOfVisibility)).map((pair) => pair.join(" < "))
const names = Object.values(visibilities).flatMap((name) => [name, `${name}-process`, `${name}-realtime`])

test("seven isolations and three orders make 21 levels, and 18 pairs of neighbours have a level of visibility", () => {
  expect([distinctLevels.length, pairs.length]).toEqual([21, 18])
})

test.each(["append", "register"] as const)(
  "%s: each pair of neighbours is separated, and each anomaly is named",
  long,
  (workload) => {
    const { disagreement, named, separated } = campaign({ workload, lagging: true, histories: 500, seed: 1 })
    expect(disagreement).toBeUndefined()
    expect(pairs.filter((pair) => (separated[pair] ?? 0) < 3)).toEqual([])
    // A list shows the order of its writes, so only registers need an order in time to go back.
    const impossible = workload === "append" ? ["non-monotonic-read-process", "non-monotonic-read-realtime"] : []
    expect(names.filter((name) => named[name] === undefined)).toEqual(impossible)
  }
)

test.each<Omit<CampaignOptions, "histories" | "seed">>([
  { workload: "register", init: 0, repeats: true },
  { workload: "append", repeats: true },
  { workload: "append", casual: true },
  { workload: "register", casual: true },
  { workload: "register", transactions: 6 }
])("%j: lagging reads are judged as by brute force", (variant) => {
  const { disagreement, histories, illegal, ok } = campaign({ ...variant, lagging: true, histories: 60, seed: 2 })
  expect(disagreement).toBeUndefined()
  expect(ok).toBeGreaterThan(2 * histories)
  expect(illegal).toBeGreaterThan(histories / 2)
})
