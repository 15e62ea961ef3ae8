/**
 * Drives a correct Raft, and exits with 1 unless every search passes. The core runs in this process; etcd needs Go:
 *
 *     node test/check/runs/driver/falseAlarms.ts [RUNS] [core | etcd]
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { Adapter } from "../../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../../check/tools/driver/adapter/spawnAdapter.ts"
import { drive } from "../../../../check/tools/driver/campaign/drive.ts"
import { buildEtcd } from "./buildEtcd.ts"
import { coreAdapter, variants } from "./coreAdapter.ts"

type Search = readonly [name: string, adapter: Adapter]

/** The numbers of a summary. A nested one has a name such as `reads.answered`. */
const countsIn = (summary: object, prefix = ""): Array<readonly [event: string, count: number]> =>
  Object.entries(summary).flatMap(([event, value]: [string, unknown]) => {
    if (typeof value === "number") return [[prefix + event, value] as const]
    return value instanceof Object && !Array.isArray(value) ? countsIn(value, `${prefix}${event}.`) : []
  })

/** Divides the runs among the searches, which have the seeds 1, 2 and so on. */
const measure = async (searches: ReadonlyArray<Search>, runs: number): Promise<void> => {
  const totals = new Map<string, number>()
  for (const [index, [name, adapter]] of searches.entries()) {
    const report = await drive(adapter, { runs: Math.ceil(runs / searches.length), seed: index + 1 })
    const reason = report.verdict === "violated" ? report.finding.violation.reason : ""
    console.log(name, `seed ${report.seed}`, report.verdict, reason)
    if (report.verdict !== "passed") process.exitCode = 1
    for (const [event, count] of countsIn(report.summary)) {
      const before = totals.get(event) ?? 0
      totals.set(event, event === "recovery.slowestMs" ? Math.max(before, count) : before + count)
    }
  }
  console.log([...totals].map(([event, count]) => `${event} ${count}`).join(", "))
}

const measureEtcd = async (runs: number): Promise<void> => {
  const directory = mkdtempSync(join(tmpdir(), "lockstep-etcd-"))
  try {
    const adapter = spawnAdapter(buildEtcd(directory), [])
    await measure(Array<Search>(10).fill(["etcd", adapter]), runs).finally(() => adapter.close())
  } finally {
    rmSync(directory, { recursive: true })
  }
}

const [count = "10000", subject = "core"] = process.argv.slice(2)
const runs = Number(count)
if (!(runs >= 1) || !["core", "etcd"].includes(subject)) {
  console.error("usage: node test/check/runs/driver/falseAlarms.ts [RUNS] [core | etcd]")
  process.exitCode = 2
} else if (subject === "etcd") await measureEtcd(runs)
else await measure(variants.map((variant) => [JSON.stringify(variant), coreAdapter(variant)]), runs)
