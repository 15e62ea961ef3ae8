import { expect, test } from "vitest"
import { transports } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Campaign, drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { long } from "../../../../support/long.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const random = { scenario: "none" }

test.for(transports)(
  "random runs over %s find a leader that counts a reply of its earlier term",
  long,
  async (transport) => {
    const failing = await new Campaign(exampleWith({ bug: "old-reply", traits: { transport } }), random).search()
    expect(failing?.run.violation?.rule).toBe("Fig2.L4")
  }
)

test.for(["early-read", "unconfirmed-read"] as const)("random runs find the bug %s", async (bug) => {
  expect((await new Campaign(exampleWith({ bug }), random).search())?.run.violation?.rule).toBe("StaleRead")
})

test.for([true, false])("random runs read and transfer only with the traits: %s", async (has) => {
  const adapter = exampleWith({ traits: { reads: has ? "quorum" : undefined, transfer: has } })
  const { summary } = await drive(adapter, { ...random, runs: 12 })
  const count = (name: string): number => adapter.requests.filter(({ op }) => op === name).length
  expect([count("read") > 0, count("transfer") > 0]).toEqual([has, has])
  expect([summary.reads?.begun ?? 0, summary.transfers ?? 0]).toEqual([count("read"), count("transfer")])
})
