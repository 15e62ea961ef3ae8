/** The process of a job. Vitest runs the tests in a worker thread, so this thread can end a test that never yields. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { startVitest } from "vitest/node"
import { cpuMs, directoryVariable, jobFiles } from "./Job.ts"
import type { Job, Outcome } from "./Job.ts"

const directory = process.env[directoryVariable]!
const job = JSON.parse(readFileSync(join(directory, jobFiles.job), "utf8")) as Job

/** Ends the process group, which includes every server that a test has left running. */
const finish = (outcome: Outcome): void => {
  writeFileSync(join(directory, jobFiles.outcome), JSON.stringify(outcome))
  process.kill(0, "SIGKILL")
}

const failed = (error: { readonly message?: string } | undefined, test?: string): void =>
  finish({ type: "failed", test, message: error?.message?.split("\n")[0]?.slice(0, 200) ?? "unknown error" })

setInterval(() => {
  if (cpuMs() > job.cpuLimitMs || performance.now() > job.wallLimitMs) finish({ type: "timeout" })
}, 200)

await startVitest([], {
  config: false,
  watch: false,
  include: [job.file],
  setupFiles: [join(import.meta.dirname, "testProbe.ts")],
  pool: "threads",
  testTimeout: 0,
  hookTimeout: 0,
  // Node imports the sources itself, from its compile cache: that takes half the time of Vite's transform.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  reporters: [{
    onTestCaseResult: (test) => {
      const result = test.result()
      if (result.state === "failed") failed(result.errors[0], test.fullName)
    },
    onTestRunEnd: (modules, unhandled, reason) => {
      const suites = modules.flatMap((module) => [module, ...module.children.allSuites()])
      const errors = [...suites.flatMap((suite) => suite.errors()), ...unhandled]
      const hasRun = modules.some((module) => !module.children.allTests("passed").next().done)
      if (errors.length > 0 || reason !== "passed") failed(errors[0])
      else if (hasRun) finish({ type: "passed" })
      else failed({ message: "no test ran" })
    }
  }]
})
