import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, expect, test, vi } from "vitest"
import { execFileSync, spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { hangLimitMs } from "../../../../check/tools/support/timeLimits.ts"
import { until } from "../../../../check/tools/support/until.ts"

afterEach(() => void vi.unstubAllEnvs())

test("the limit is the timeout of the test's tier", ({ task }) => {
  expect([hangLimitMs(), task.timeout]).toEqual([120_000, 120_000])
})

test("a wait fails at half the limit, and names what did not happen", async () => {
  vi.stubEnv("LOCKSTEP_HANG_LIMIT_MS", "20")
  await expect(until("a leader", () => false)).rejects.toThrow("waited 0.01 s in vain for a leader")
})

test.each(Object.entries({ execFileSync, spawnSync }))("%s kills a child that ignores SIGTERM", (_, start) => {
  vi.stubEnv("LOCKSTEP_HANG_LIMIT_MS", "100")
  expect(() => start("sh", ["-c", "trap '' TERM; exec sleep 130"])).toThrow("was killed after 0.1 s: sh -c trap")
})

test("other failures of a child are reported as Node reports them", () => {
  expect(spawnSync("/no/such/program").error).toMatchObject({ code: "ENOENT" })
  expect(() => execFileSync("sh", ["-c", "exit 3"])).toThrow(expect.objectContaining({ status: 3 }))
})

// A lint rule would miss the files in .oxlintignore.
test("each synchronous child process is started through childProcess.ts, or has its own limit and SIGKILL", () => {
  const cwd = join(import.meta.dirname, "../../../..")
  const files = globSync("{bench,check,cli,examples,scripts,src,test}/**/*.{ts,mjs}", {
    cwd,
    exclude: ["**/node_modules"]
  })
  const unlimited = files.filter((file) => {
    const text = readFileSync(join(cwd, file), "utf8")
    if (!/^import (\{[^}]*Sync\b[^}]*\}|[^{\n]*) from "(node:)?child_process"/m.test(text)) return false
    return text.split(/\b(?:exec|execFile|spawn)Sync\(/).length
      > text.split(/timeout.*,\s+killSignal: "SIGKILL"/).length
  })
  expect(unlimited).toEqual([])
})
