import { globSync, readFileSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join } from "node:path"
import { configDefaults, defaultExclude, defineConfig } from "vitest/config"
import type { TestProjectInlineConfiguration } from "vitest/config"
import { Summary } from "./test/support/summary.ts"

/** A file's name states its tier. The tiers run in this order, and only the quick tier runs files side by side. */
const tiers = [
  { name: "quick", files: "**/!(*.smoke|*.slow).test.ts", maxWorkers: availableParallelism(), timeoutMs: 120_000 },
  { name: "smoke", files: "**/*.smoke.test.ts", maxWorkers: 1, timeoutMs: 120_000 },
  { name: "slow", files: "**/*.slow.test.ts", maxWorkers: 1, timeoutMs: 600_000 }
]

/** These tests load sources anew or replace them, which only Vite's module runner can do. */
const reloading: Record<string, Array<string>> = {
  quick: ["test/check/models/proof/logic/terms.test.ts", "test/check/models/scenarios/runner/Scenario.test.ts"],
  slow: ["test/check/models/proof/symbolic/faithful.slow.test.ts"]
}

/** The quick files that also have slow cases, which only the slow tier runs (test/support/tier.ts). */
const withSlowCases = globSync("test/**/*.test.ts", { cwd: import.meta.dirname })
  .filter((file) => readFileSync(join(import.meta.dirname, file), "utf8").includes('/support/tier.ts"'))

/** Node imports these itself: Vite makes each use of an import a call, which slows searches and simulations. */
const sources = new RegExp(`^${RegExp.escape(import.meta.dirname)}/(src|check|entries|cli|bench)/(?!.*\\.test\\.ts$)`)

const projects = tiers.flatMap(({ name, files, maxWorkers, timeoutMs }, n): Array<TestProjectInlineConfiguration> => {
  const env = { LOCKSTEP_HANG_LIMIT_MS: String(timeoutMs), LOCKSTEP_TIER: name }
  const include = name === "slow" ? [files, ...withSlowCases] : [files]
  const tier = { env, maxWorkers, testTimeout: timeoutMs, hookTimeout: timeoutMs, sequence: { groupOrder: n + 1 } }
  // Otherwise a process runs many files, and imports Effect once. The slow files would fill its heap, and a search in a
  // later file would end as undecided.
  const isolate = name === "slow"
  const inVite = reloading[name] ?? []
  const server = { deps: { external: [sources] } }
  return [
    { extends: true, test: { ...tier, isolate, name, include, exclude: inVite, server } },
    { extends: true, test: { ...tier, isolate, name: `${name}-vite`, include: inVite } }
  ]
})

export default defineConfig({
  test: {
    exclude: [...defaultExclude, ".cache/**", "dist/**"],
    tags: [{ name: "long", description: "A test in a quick file that `npm test` leaves out (test/support/long.ts)" }],
    setupFiles: ["test/support/setup.ts"],
    reporters: [...configDefaults.reporters, new Summary()],
    // A shared server would give one project the modules that it has prepared for another.
    sharedViteServer: false,
    projects
  }
})
