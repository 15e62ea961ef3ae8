/** The flags of `lockstep explore FILE` that both its fast path and the full command line take. */
import { audits } from "../../check/tools/protocol/finding/Audit.ts"
import { reportFlags } from "../common/FlagTable.ts"
import type { FlagTable, Values } from "../common/FlagTable.ts"
import { mostWorkers } from "./Task.ts"
import type { Task } from "./Task.ts"

export const exploreFlags = {
  json: reportFlags.json,
  workers: {
    type: "integer",
    description: "number of threads; several help in a search that takes more than a few seconds (default 1)"
  },
  deadlock: {
    type: "boolean",
    description: "report a state of your protocol in which no action is enabled as a violation"
  },
  fingerprints: {
    type: "boolean",
    description: "keep hashes of 64 bits instead of 96 for your protocol: a third of the memory"
  },
  audit: {
    type: audits,
    description:
      "how much of your protocol is audited for equal states and symmetry; quick takes a sample (default standard)"
  }
} as const satisfies FlagTable

/** The task that explores the file, or the reason why the flags are refused. */
export const exploreTask = (
  file: string,
  { audit, deadlock, fingerprints, workers = 1 }: Values<typeof exploreFlags>
): Extract<Task, { tool: "explore" }> | string => {
  if (workers < 1) return `--workers ${workers}: expected at least 1`
  if (workers > mostWorkers) return `--workers ${workers}: expected at most ${mostWorkers}`
  return { tool: "explore", file, options: { audit, deadlock, fingerprints }, workers }
}
