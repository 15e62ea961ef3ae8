import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { spawnAdapter } from "../../../check/tools/driver/adapter/spawnAdapter.ts"
import { drive } from "../../../check/tools/driver/campaign/drive.ts"
import { checkAdapter } from "../../../check/tools/driver/run/checkAdapter.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { createAdapter } from "../../../examples/adapters/typescript/adapter.ts"
import { BUGS } from "../../../examples/adapters/typescript/raft.ts"

const main = fileURLToPath(new URL("../../../examples/adapters/typescript/main.ts", import.meta.url))

test("the process follows the protocol", async () => {
  const adapter = spawnAdapter(process.execPath, [main])
  const { checks } = await checkAdapter(adapter).finally(() => adapter.close())
  expect(checks.filter(({ status }) => status === "failed")).toEqual([])
  expect(checks.filter(({ status }) => status === "ok")).not.toEqual([])
})

test("the Raft passes a campaign", async () => {
  expect(await drive(createAdapter(), { runs: 50 })).toMatchObject({ verdict: "passed" })
})

test.each(BUGS)("a campaign finds the bug %s", async (bug) => {
  expect(await drive(createAdapter(bug))).toMatchObject({ verdict: "violated" })
})

test("an unknown bug is bad usage", () => {
  const { status, stderr } = spawnSync(process.execPath, [main, "--bug", "none"], { encoding: "utf8" })
  expect(status).toBe(2)
  expect(stderr).toContain("--bug must be one of unsaved-vote, figure-8, stale-tail")
})
