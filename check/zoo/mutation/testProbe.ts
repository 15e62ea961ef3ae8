/** A setup file of Vitest: skips the tests that the job does not name, and records the coverage of each test. */
import * as fc from "fast-check"
import { readFileSync, writeFileSync } from "node:fs"
import { flushCompileCache } from "node:module"
import { join } from "node:path"
import { afterAll, beforeEach } from "vitest"
import { cpuMs, directoryVariable, jobFiles, strykerState } from "./Job.ts"
import type { Coverage, FileCoverage, Job } from "./Job.ts"

const directory = process.env[directoryVariable]!
const job = JSON.parse(readFileSync(join(directory, jobFiles.job), "utf8")) as Job
const stryker = strykerState()
const tests: Record<string, Coverage> = {}

fc.configureGlobal({ seed: 1 })
process.env["NODE_OPTIONS"] = `--import=${new URL("processProbe.ts", import.meta.url).href}`

beforeEach(({ onTestFinished, skip, task }) => {
  const name = task.fullTestName
  if (job.tests?.includes(name) === false || (job.skipped !== undefined && new RegExp(job.skipped).test(name))) skip()
  const start = cpuMs()
  stryker.currentTestId = name
  onTestFinished(() => {
    stryker.currentTestId = undefined
    tests[name] = { reached: Object.keys(stryker.mutantCoverage?.perTest[name] ?? {}), cpuMs: cpuMs() - start }
  })
})

afterAll(() => {
  const coverage: FileCoverage = { tests, shared: Object.keys(stryker.mutantCoverage?.static ?? {}) }
  writeFileSync(join(directory, jobFiles.coverage), JSON.stringify(coverage))
  flushCompileCache()
})
