/** Preloaded into each process that a test starts: records its coverage, and often, because tests kill servers. */
import { renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { isMainThread } from "node:worker_threads"
import { cpuMs, directoryVariable, jobFiles, strykerState } from "./Job.ts"
import type { Coverage } from "./Job.ts"

const record = (): void => {
  const coverage: Coverage = { reached: Object.keys(strykerState().mutantCoverage?.static ?? {}), cpuMs: cpuMs() }
  const directory = process.env[directoryVariable]!
  const partial = join(directory, String(process.pid))
  writeFileSync(partial, JSON.stringify(coverage))
  renameSync(partial, join(directory, jobFiles.processes, String(process.pid)))
}

if (isMainThread) {
  setInterval(record, 250).unref()
  process.on("exit", record)
}
