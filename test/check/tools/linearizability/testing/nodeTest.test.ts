// Goal: a service can be tested without vitest. Method: `node:test` runs the manual's rate limiter, a bank and a queue,
// each once correct and once with a race.
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"

test("node:test passes three correct services, and finds a race in each", () => {
  const files = ["../../../../../examples/linearizability/limiter.node.ts", "services.node.ts"]
    .map((file) => join(import.meta.dirname, file))
  const flags = ["--test", "--test-isolation=none", "--test-reporter=tap"]
  const { status, stdout } = spawnSync(process.execPath, [...flags, ...files], { encoding: "utf8" })
  expect(stdout).toContain("# pass 6\n# fail 0\n")
  expect(status).toBe(0)
})
