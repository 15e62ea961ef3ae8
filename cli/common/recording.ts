/** The work of `lockstep record`: create the table, run the workloads, drop the table, and check the histories. */
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { ConnectError, DatabaseError } from "../../check/tools/record/Database.ts"
import type { PostgresTable } from "../../check/tools/record/postgres.ts"
import { recordWorkload } from "../../check/tools/record/recordWorkload.ts"
import type { Recording, RecordOptions } from "../../check/tools/record/recordWorkload.ts"
import type { Workload } from "../../check/tools/record/workloads.ts"
import { grouped } from "../../check/tools/pages/text.ts"
import { includes, levels } from "../../check/tools/transactions/history/levels.ts"
import type { Level } from "../../check/tools/transactions/history/levels.ts"
import type { TransactionsReport } from "../../check/tools/transactions/verify.ts"
import { progress } from "./progress.ts"
import { defaults, verifyHistories } from "./verifying.ts"
import type { Verified } from "./verifying.ts"

export interface Recorded {
  /** The server's version. */
  server?: string
  readonly recordings: Array<Recording>
  /** The error that ended the recording early. */
  error?: string
  /** Set if the table could not be dropped: the reason, and the remedy. */
  leftBehind?: string
}

const outcomes = ({ committed, failed, unknown }: Recording): string =>
  `${grouped(committed)} committed, ${grouped(failed)} failed, ${grouped(unknown)} unknown`

/** The outcomes of a workload, and its errors by frequency. */
export const recordingLines = (recording: Recording): ReadonlyArray<string> => [
  `recorded ${recording.file}: ${outcomes(recording)}`,
  ...Object.entries(recording.hosts).map(([host, count]) => `         ${grouped(count)} committed through ${host}`),
  ...Object.entries(recording.errors)
    .sort((a, b) => b[1] - a[1])
    .map(([text, count]) => `         ${grouped(count)} × ${text}`)
]

/** What the final reads of a workload found. */
export const lostLine = ({ file, firstLost, lost, workload }: Recording): string => {
  const title = `lost commits in ${workload}`
  if (firstLost === undefined)
    return `${title}: ${lost === null ? "undecided, the final reads did not finish" : "none"}`
  const { key, line, value } = firstLost
  return `${title}: ${grouped(lost!)} acknowledged, but missing at the end; `
    + `the first wrote ${value} to key ${key} (${file}:${line})`
}

/** The table is dropped however the recording ends. Without a directory, the histories go to a new temporary one. */
export const recordAll = async (
  table: PostgresTable,
  workloads: ReadonlyArray<Workload>,
  directory: string | undefined,
  options: RecordOptions
): Promise<Recorded> => {
  const { seconds, signal } = options
  const recorded: Recorded = { recordings: [] }
  const onProgress = (recording: Recording, elapsed: number): void =>
    progress(
      recording.finalReads > 0
        ? `${recording.workload}: final reads`
        : `${recording.workload}: ${Math.floor(elapsed)} of ${seconds} s, ${outcomes(recording)}`
    )
  let task = "cannot create a table"
  try {
    progress("connecting")
    recorded.server = await table.create(signal)
    directory ??= mkdtempSync(join(tmpdir(), "lockstep-record-"))
    for (const workload of workloads) {
      if (signal.aborted) break
      task = `cannot start ${options.clients} clients`
      progress("")
      console.error(`running ${workload} on the table ${table.name} for up to ${seconds} s`)
      const file = join(directory, `${workload}.edn`)
      recorded.recordings.push(await recordWorkload(table, workload, file, { ...options, onProgress }))
    }
  } catch (error) {
    if (error instanceof ConnectError) recorded.error = error.message
    else if (error instanceof DatabaseError) recorded.error = `${task}: ${error.message}`
    else if (error instanceof Error && "syscall" in error) recorded.error = `cannot write a history: ${error.message}`
    else throw error
  } finally {
    progress("")
    await table.drop().catch((error: DatabaseError) => {
      recorded.leftBehind = `cannot drop the table: ${error.message}; run DROP TABLE IF EXISTS ${table.name}`
    })
  }
  return recorded
}

/** Does what `lockstep verify FILE --level LEVEL` does. */
export const verifyRecording = ({ file }: Recording, level: Level, verdictOnly = false): Promise<Verified> =>
  verifyHistories({
    ...defaults,
    paths: [file],
    level,
    model: undefined,
    format: undefined,
    fail: undefined,
    nil: undefined,
    keys: undefined,
    init: undefined,
    key: undefined,
    staleBound: undefined,
    threads: undefined,
    verdictOnly,
    json: false
  }, new AbortController().signal)

export type Verdict = TransactionsReport["verdict"]

export const worstOf = (verdicts: ReadonlyArray<Verdict>): Verdict =>
  verdicts.includes("illegal") ? "illegal" : verdicts.includes("unknown") ? "unknown" : "ok"

/** The verdict of all histories at another level. A history is checked again only if its report leaves that open. */
export const verdictAt = async (
  level: Level,
  recordings: ReadonlyArray<Recording>,
  reports: ReadonlyArray<TransactionsReport | undefined>
): Promise<Verdict> => {
  const verdicts: Array<Verdict> = []
  for (const [n, report] of reports.entries()) {
    if (verdicts.includes("illegal") || report?.verdict === "illegal" && includes(level, report.level)) return "illegal"
    if (report?.strongest !== undefined && includes(report.strongest, level)) continue
    const other = report?.level === level ? report : (await verifyRecording(recordings[n]!, level, true)).transactions
    verdicts.push(other?.verdict ?? "unknown")
  }
  return worstOf(verdicts)
}

/** The strongest level that is known to hold in every history. */
export const strongestOfAll = (reports: ReadonlyArray<TransactionsReport | undefined>): Level | undefined =>
  levels.find((level) => reports.every((one) => one?.strongest !== undefined && includes(one.strongest, level)))
