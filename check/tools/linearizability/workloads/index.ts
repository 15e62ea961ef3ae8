// All workloads, by name.
import type { History } from "../history/History.ts"
import { bank, bankOverdraft } from "./bank.ts"
import { gCounter, pnCounter } from "./convergentCounter.ts"
import { broadcast, gSet } from "./convergentSet.ts"
import { echo } from "./echo.ts"
import { isKafka, kafka } from "./kafka.ts"
import { uniqueIds } from "./uniqueIds.ts"
import type { Workload } from "./Workload.ts"

export const workloads: Readonly<Record<string, Workload>> = Object.fromEntries(
  [bank, bankOverdraft, uniqueIds, gSet, broadcast, gCounter, pnCounter, kafka, echo].map((one) => [one.name, one])
)

/** The workload of this name or, without a name, the one that an operation of the history gives away. */
export const workloadFor = (history: History, name?: string): Workload | undefined => {
  if (name !== undefined) return Object.hasOwn(workloads, name) ? workloads[name] : undefined
  if (isKafka(history)) return kafka
  const { opNames } = history
  if (opNames.includes("transfer")) return bank
  if (opNames.includes("generate")) return uniqueIds
  if (opNames.includes("echo")) return echo
  return opNames.includes("broadcast") ? broadcast : undefined
}
