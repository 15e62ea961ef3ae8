// Goal: the Python adapter that people copy works. Method: the driver runs it as a process.
import { fileURLToPath } from "node:url"
import { describe, expect, test } from "vitest"
import { type Adapter, checkAdapter, drive, spawnAdapter } from "../../../entries/drive.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"

const script = fileURLToPath(new URL("../../../examples/adapters/python/adapter.py", import.meta.url))
const hasPython = spawnSync("python3", ["--version"]).status === 0

const withAdapter = async <A>(flags: Array<string>, use: (adapter: Adapter) => Promise<A>): Promise<A> => {
  const adapter = spawnAdapter("python3", ["-B", script, ...flags], { timeoutMs: 600_000 })
  try {
    return await use(adapter)
  } finally {
    await adapter.close()
  }
}

describe.skipIf(!hasPython)("the Python adapter (needs python3)", () => {
  test("follows the protocol", async () => {
    const { checks } = await withAdapter([], checkAdapter)
    expect(checks.filter(({ status }) => status !== "ok").map(({ name }) => name)).toEqual(["compact"])
  })

  test("passes a campaign with restarts and duplicates", async () => {
    const { summary, verdict } = await withAdapter([], (adapter) => drive(adapter, { runs: 15 }))
    expect(verdict).toBe("passed")
    expect(Math.min(summary.acked, summary.restarts, summary.duplicated)).toBeGreaterThan(0)
  })

  test.for([["unsaved-vote", "votedFor"], ["figure-8", "Fig2.L4"]] as const)(
    "is rejected with the bug %s for the rule %s, and a second process gives the same report",
    async ([bug, rule]) => {
      const report = await withAdapter(["--bug", bug], drive)
      expect(report).toMatchObject({ verdict: "violated", finding: { violation: { rule } } })
      expect(await withAdapter(["--bug", bug], drive)).toEqual(report)
    }
  )
})
