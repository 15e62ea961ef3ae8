/**
 * Switches off TLC's execution statistics. A current TLC looks up a collector in the DNS at each start, and reports to
 * it. No option prevents that: util.ExecutionStatisticsCollector obeys only the file .tlaplus/esc.txt in Java's home.
 */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"

/** Writes that file into a temporary directory, and returns the option that makes the directory Java's home. */
export const withoutStatistics = (directory: string): string => {
  mkdirSync(join(directory, ".tlaplus"), { recursive: true })
  writeFileSync(join(directory, ".tlaplus", "esc.txt"), "NO_STATISTICS\n")
  return `-Duser.home=${directory}`
}
