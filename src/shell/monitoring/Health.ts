/** Health means that a server can serve. `/health`, `/status` and `lockstep admin status` report the same problems. */
import { nearLimit } from "../replica/Quota.ts"
import type { ReplicaStatus } from "../replica/Replica.ts"
import { deadTaskText } from "../../wire/Tasks.ts"

export interface Problem {
  /** An error keeps the server from serving. With a warning, the server still serves. */
  readonly severity: "error" | "warning"
  readonly text: string
}

export const error = (text: string): Problem => ({ severity: "error", text })
export const warning = (text: string): Problem => ({ severity: "warning", text })

export const canServe = (problems: ReadonlyArray<Problem>): boolean =>
  problems.every(({ severity }) => severity !== "error")

export const lineOf = ({ severity, text }: Problem): string => severity === "error" ? text : `warning: ${text}`

const usage = (fraction: number, limit: string): ReadonlyArray<Problem> =>
  fraction >= nearLimit ? [warning(`the state uses ${Math.floor(100 * fraction)}% of ${limit}`)] : []

type Figures =
  & Pick<ReplicaStatus, "catchingUp" | "lagging" | "measurements" | "snapshotError" | "stalledMs" | "writesRefused">
  & Pick<ReplicaStatus, "replaying" | "upgradeError">
  & {
    readonly bytes?: number
  }

/** The problems of a replica, other than the lack of a leader. `group` names it in a sharded cluster. */
export const replicaProblems = (status: Figures, group?: string): ReadonlyArray<Problem> => {
  const { bytes = 0, catchingUp, lagging = [], measurements, snapshotError, stalledMs, writesRefused } = status
  const { memory, quotaBytes = Infinity } = measurements ?? {}
  const problems: Array<Problem> = []
  if (stalledMs !== undefined) {
    problems.push(error(`the disk is stalled: a write has been pending for ${(stalledMs / 1000).toFixed(1)} s`))
  }
  if (writesRefused !== undefined) problems.push(error(`this server refuses writes: ${writesRefused}`))
  if (snapshotError !== undefined) {
    problems.push(warning(`a snapshot failed, so the log keeps growing: ${snapshotError}`))
  }
  if (status.upgradeError !== undefined) problems.push(warning(status.upgradeError))
  if (status.replaying === true) problems.push(error("this server is replaying the log"))
  if (catchingUp === true) problems.push(error("this server does not catch up with the leader"))
  for (const follower of lagging) problems.push(warning(`the follower ${follower} responds, but does not catch up`))
  problems.push(...usage(bytes / quotaBytes, "its quota (maxStateBytes)"))
  if (memory !== undefined) {
    problems.push(...usage(memory.estimatedBytes / memory.limitBytes, "its memory limit (--max-old-space-size)"))
  }
  return group === undefined ? problems : problems.map((one) => ({ ...one, text: `group ${group}: ${one.text}` }))
}

/** The server may still serve without the task, so a dead task is a warning. Only the log has the error's text. */
export const taskProblems = (deadTasks: ReadonlySet<string>): ReadonlyArray<Problem> =>
  [...deadTasks].map((name) => warning(deadTaskText(name)))

/** What a server's status means for its health. */
export interface Diagnosis<Status> {
  /** The problems of the server's replicas. */
  readonly problems: (status: Status) => ReadonlyArray<Problem>
  /** Why the server lacks a leader or its data. Only `/health` states it, because the status has fields for it. */
  readonly outage: (status: Status) => string | undefined
}

export const unshardedDiagnosis: Diagnosis<ReplicaStatus> = {
  problems: replicaProblems,
  outage: ({ leader }) => leader === null ? "no leader" : undefined
}

export const outageOf = <Status>({ outage }: Diagnosis<Status>, status: Status): ReadonlyArray<Problem> => {
  const reason = outage(status)
  return reason === undefined ? [] : [error(reason)]
}

/** Whether `/health` replies 200 for this status, unless the process has a problem of its own. */
export const isHealthy = <Status>(diagnosis: Diagnosis<Status>, status: Status): boolean =>
  canServe([...outageOf(diagnosis, status), ...diagnosis.problems(status)])

/** The response of `/health`. Its first line is `ok`, or the first error. */
export const healthOf = (problems: ReadonlyArray<Problem>): { readonly status: number; readonly text: string } => {
  const { error: errors = [], warning: warnings = [] } = Object.groupBy(problems, ({ severity }) => severity)
  const lines = [...errors.length === 0 ? ["ok"] : errors.map(lineOf), ...warnings.map(lineOf)]
  return { status: errors.length === 0 ? 200 : 503, text: `${lines.join("\n")}\n` }
}
