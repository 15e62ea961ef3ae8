/**
 * Runs a default campaign of `lockstep drive` on each named mutant, and exits with 1 if a mutant survives:
 *
 *     node test/check/zoo/driveMutants.ts E01 C01 S03
 */
import { drive } from "../../../check/tools/driver/campaign/drive.ts"
import { withMutant } from "./withMutant.ts"

for (const id of process.argv.slice(2)) {
  const report = await withMutant(id, {}, (adapter) => drive(adapter))
  const searched = `${id}: ${report.verdict} after ${report.summary.steps} steps`
  if (report.verdict === "violated") {
    const { loss, transcript, violation } = report.finding
    const shown = loss && `; ${loss.violation.rule} in ${loss.transcript.length} steps by ${loss.scenario}`
    console.log(`${searched}; ${violation.rule} in ${transcript.length} steps${shown ?? ""}`)
  } else {
    console.log(searched)
    process.exitCode = 1
  }
}
