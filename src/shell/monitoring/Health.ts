/**
 * Health means that a server can serve. `/health`, `/status` and `lockstep admin status` report the same problems.
 * `/health` needs no certificate, so it prints only each problem's summary, which is a literal in the source.
 */
import type { Verdict } from "../identity/Verdict.ts"
import { nearLimit } from "../replica/Quota.ts"
import type { ReplicaStatus } from "../replica/Replica.ts"
import { deadTaskText } from "../../wire/Tasks.ts"

export interface Problem {
  /** An error keeps the server from serving. With a warning, the server still serves. */
  readonly severity: "error" | "warning"
  readonly text: string
}

/** A string literal. The type checker refuses `string`, and a template with a variable part. */
type Literal<Text extends string> = Record<never, never> extends Record<Text, true> ? never : Text

declare const fixed: unique symbol
/** Only `error` and `warning` make this type, and only from a literal. */
type Summary = string & { readonly [fixed]: true }

/** A problem of this server. Its `text` may quote an error, and thus stored data. */
export interface Finding extends Problem {
  readonly summary: Summary
}

const finding =
  (severity: Problem["severity"]) =>
  <Text extends string>(summary: Text & Literal<Text>, text: string = summary): Finding => ({
    severity,
    text,
    summary: summary as string as Summary
  })

export const error = finding("error")
export const warning = finding("warning")

/** The finding as `/status` and `status()` report it. */
export const problemOf = ({ severity, text }: Finding): Problem => ({ severity, text })

export const canServe = (problems: ReadonlyArray<Problem>): boolean =>
  problems.every(({ severity }) => severity !== "error")

export const lineOf = ({ severity, text }: Problem): string => severity === "error" ? text : `warning: ${text}`

const usage = (fraction: number, limit: string): ReadonlyArray<Finding> =>
  fraction >= nearLimit
    ? [warning("the state is near its size limit", `the state uses ${Math.floor(100 * fraction)}% of ${limit}`)]
    : []

type Figures =
  & Pick<ReplicaStatus, "catchingUp" | "lagging" | "measurements" | "snapshotError" | "stalledMs" | "writesRefused">
  & Pick<ReplicaStatus, "replaying" | "upgradeError">
  & {
    readonly bytes?: number
  }

/** The problems of a replica, other than the lack of a leader. `group` names it in a sharded cluster. */
export const replicaProblems = (status: Figures, group?: string): ReadonlyArray<Finding> => {
  const { bytes = 0, catchingUp, lagging = [], measurements, snapshotError, stalledMs, writesRefused } = status
  const { memory, quotaBytes = Infinity } = measurements ?? {}
  const problems: Array<Finding> = []
  if (stalledMs !== undefined) {
    problems.push(
      error(
        "the disk is stalled",
        `the disk is stalled: a write has been pending for ${(stalledMs / 1000).toFixed(1)} s`
      )
    )
  }
  if (writesRefused !== undefined)
    problems.push(error("this server refuses writes", `this server refuses writes: ${writesRefused}`))
  if (snapshotError !== undefined) {
    problems.push(
      warning(
        "a snapshot failed, so the log keeps growing",
        `a snapshot failed, so the log keeps growing: ${snapshotError}`
      )
    )
  }
  if (status.upgradeError !== undefined)
    problems.push(warning("the group cannot move to its next version", status.upgradeError))
  if (status.replaying === true) problems.push(error("this server is replaying the log"))
  if (catchingUp === true) problems.push(error("this server does not catch up with the leader"))
  for (const follower of lagging)
    problems.push(
      warning("a follower responds, but does not catch up", `the follower ${follower} responds, but does not catch up`)
    )
  problems.push(...usage(bytes / quotaBytes, "its quota (maxStateBytes)"))
  if (memory !== undefined) {
    problems.push(...usage(memory.estimatedBytes / memory.limitBytes, "its memory limit (--max-old-space-size)"))
  }
  return group === undefined ? problems : problems.map((one) => ({ ...one, text: `group ${group}: ${one.text}` }))
}

/** The server may still serve without the task, so a dead task is a warning. Only the log has the error's text. */
export const taskProblems = (deadTasks: ReadonlySet<string>): ReadonlyArray<Finding> =>
  [...deadTasks].map((name) => warning("a task has stopped after an internal error", deadTaskText(name)))

/** The problem of a server that cannot use a directory with this verdict, or not yet. */
export const directoryProblem = (verdict: Verdict): Finding => {
  switch (verdict) {
    case "intact":
      return error("this server waits until its peers have confirmed its disk")
    case "new":
      return error("this server has a new disk")
    case "another":
      return error("this server has the data of another disk")
    case "shortened":
      return error("this server has a shortened log")
  }
}

/** What a server's status means for its health. */
export interface Diagnosis<Status> {
  /** The problems of the server's replicas. */
  readonly problems: (status: Status) => ReadonlyArray<Finding>
  /** Why the server lacks a leader or its data. Only `/health` states it, because the status has fields for it. */
  readonly outage: (status: Status) => Finding | undefined
}

export const unshardedDiagnosis: Diagnosis<ReplicaStatus & { readonly directory?: Verdict }> = {
  problems: replicaProblems,
  outage: ({ directory, leader }) =>
    directory !== undefined ? directoryProblem(directory) : leader === null ? error("no leader") : undefined
}

export const outageOf = <Status>({ outage }: Diagnosis<Status>, status: Status): ReadonlyArray<Finding> => {
  const found = outage(status)
  return found === undefined ? [] : [found]
}

/** Whether `/health` replies 200 for this status, unless the process has a problem of its own. */
export const isHealthy = <Status>(diagnosis: Diagnosis<Status>, status: Status): boolean =>
  canServe([...outageOf(diagnosis, status), ...diagnosis.problems(status)])

/** The response of `/health`. Its first line is `ok`, or the first error. */
export const healthOf = (findings: ReadonlyArray<Finding>): { readonly status: number; readonly text: string } => {
  const problems = findings.map(({ severity, summary }): Problem => ({ severity, text: summary }))
  const { error: errors = [], warning: warnings = [] } = Object.groupBy(problems, ({ severity }) => severity)
  const lines = [...errors.length === 0 ? ["ok"] : errors.map(lineOf), ...warnings.map(lineOf)]
  return { status: errors.length === 0 ? 200 : 503, text: `${[...new Set(lines)].join("\n")}\n` }
}
