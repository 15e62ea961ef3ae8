/**
 * Drives Lockstep's Raft core in this process, and exits with 1 unless every campaign passes:
 *
 *     node check/runs/driver/falseAlarms.ts [RUNS]
 */
import { drive } from "../../tools/driver/campaign/drive.ts"
import { coreAdapter, variants } from "./coreAdapter.ts"

const runs = Math.ceil(Number(process.argv[2] ?? 10_000) / variants.length)
const totals = new Map<string, number>()
for (const [index, variant] of variants.entries()) {
  const report = await drive(coreAdapter(variant), { runs, seed: index + 1 })
  const reason = report.verdict === "violated" ? report.finding.violation.reason : ""
  console.log(JSON.stringify(variant), report.verdict, reason)
  if (report.verdict !== "passed") process.exitCode = 1
  for (const [name, count] of Object.entries(report.summary)) {
    if (typeof count === "number") totals.set(name, (totals.get(name) ?? 0) + count)
  }
}
console.log([...totals].map(([name, count]) => `${name} ${count}`).join(", "))
