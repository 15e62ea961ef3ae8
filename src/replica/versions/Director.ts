/**
 * The leader's part in the rehearsals of one term: which index the members rehearse, when commands wait, and why the
 * group stays at its version.
 *
 * Commands wait during the first rehearsal, because a command would outdate it. Once that rehearsal has failed or is
 * overdue, commands pass, also during its repetitions. They wait again only after a repetition has found no fault.
 */
import type { Index, ServerId } from "../../raft/Server.ts"
import type { ReplicaStatus } from "../../shell/replica/Replicated.ts"
import { HasStateAt, MayMigrate, RunsOf } from "../machine/Rehearsals.ts"
import type { Digests } from "../machine/Rehearsals.ts"
import type { Rehearser } from "./Rehearser.ts"
import type { Rehearsal } from "./reports.ts"

/** Commands wait for the other members this long, plus twice the time of the leader's own rehearsal. */
const graceMs = 2000

/** The shortest pause before a repetition. A later state may be one that `migrate` can convert. */
const retryMs = 10_000

/** The pause is at least this many times as long as the leader's own rehearsal. */
const retryFactor = 10

type Reports = ReadonlyArray<readonly [ServerId, Rehearsal | undefined]>

const namesOf = (reports: Reports, type: Rehearsal["type"] | undefined): ReadonlyArray<ServerId> =>
  reports.filter(([, report]) => report?.type === type).map(([member]) => member)

/** Why these reports rule the upgrade out, whatever the remaining members will report. */
const faultIn = (reports: Reports, digests: Digests, hasPrevious: boolean): string | undefined => {
  const failures = reports.flatMap(([member, report]) => report?.type === "failed" ? [{ member, ...report }] : [])
  if (failures.length > 0) return `${failures[0]!.reason} (at ${failures.map(({ member }) => member).join(", ")})`
  const states = Object.values(Object.groupBy(Object.keys(digests), (member) => digests[member]![0]!))
  if (new Set(Object.values(digests).flat()).size <= 1) return undefined
  const where = states.length === 1 ? "in two runs" : `(${states.map((same) => same!.join(", ")).join(" | ")})`
  return hasPrevious
    ? `migrate gives different states ${where}: it must be deterministic, and the same on every server`
    : `the servers have different states ${where}: roll back, and name the deployed machine in previous`
}

export class Director {
  /** The index that the members rehearse; 0: none yet. */
  index: Index = 0
  /** Why the group stays at its version. Commands wait while there is no such reason. */
  obstacle: string | undefined
  readonly #id: ServerId
  readonly #rehearser: Rehearser
  readonly #hasPrevious: boolean
  #askedAt = 0
  /** When commands began to wait for a rehearsal. */
  #heldAt: number | undefined
  /** The time that the leader's own rehearsal has taken; `undefined` until it ends. */
  #ownMs: number | undefined
  /** When the latest rehearsal was given up; `undefined` while it may still succeed. */
  #failedAt: number | undefined
  /** How often commands have waited in vain for a slow member. Each repetition of that doubles the pause. */
  #overdue = 0

  constructor(id: ServerId, rehearser: Rehearser, hasPrevious: boolean) {
    this.#id = id
    this.#rehearser = rehearser
    this.#hasPrevious = hasPrevious
  }

  /** Takes the reports of a survey about `index`, and tells whether the leader may append the upgrade at once. */
  step(
    heard: Readonly<Record<ServerId, Rehearsal>>,
    members: ReadonlyArray<ServerId>,
    { lastIndex, waiting }: Pick<ReplicaStatus, "lastIndex" | "waiting">,
    time: number
  ): boolean {
    const progress = this.#rehearser.progress()
    // A request that waits may not be in the log yet.
    const isQuiet = waiting === 0 && progress.applied === lastIndex
    if (this.index === 0) {
      if (isQuiet) this.#ask(lastIndex, members, time)
      return false
    }
    const own = this.#rehearser.at(this.index, RunsOf(members))
    if (own.type !== "pending") this.#ownMs ??= time - this.#askedAt
    const reports: Reports = members.map((member) => [member, member === this.#id ? own : heard[member]])
    const digests: Digests = Object.fromEntries(
      reports.flatMap(([member, report]) => report?.type === "migrated" ? [[member, report.digests]] : [])
    )
    const late = [...namesOf(reports, "pending"), ...namesOf(reports, undefined)]
    const isOutdated = !HasStateAt(progress, this.index) || namesOf(reports, "missed").length > 0
    const fault = faultIn(reports, digests, this.#hasPrevious)

    if (fault !== undefined) {
      this.#giveUp(fault, time)
      if (isOutdated && this.#hasPaused(time)) this.#ask(lastIndex, members, time)
    } else if (this.obstacle !== undefined) {
      if (late.length > 0 || (isOutdated && !this.#hasPaused(time))) return false
      this.obstacle = undefined
      this.#heldAt = time
    } else if (waiting === 0 && MayMigrate(digests, members, this.index, progress, lastIndex)) return true
    else if (isOutdated && isQuiet && this.index < lastIndex) this.#ask(lastIndex, members, time)
    else if (time - this.#heldAt! > graceMs + 2 * (this.#ownMs ?? Infinity)) {
      const slow = [...late, ...namesOf(reports, "missed")].join(", ") || this.#id
      this.#overdue++
      this.#giveUp(`${slow} did not rehearse the migration in time`, time)
    }
    return false
  }

  #ask(index: Index, members: ReadonlyArray<ServerId>, time: number): void {
    this.index = index
    this.#askedAt = time
    this.#heldAt ??= time
    this.#ownMs = this.#failedAt = undefined
    this.#rehearser.at(index, RunsOf(members))
  }

  #giveUp(reason: string, time: number): void {
    this.obstacle = reason
    this.#failedAt ??= time
  }

  #hasPaused(time: number): boolean {
    if (this.#failedAt === undefined) return true
    const pauseMs = Math.max(retryMs, retryFactor * (this.#ownMs ?? Infinity))
    return time - this.#failedAt >= pauseMs * 2 ** Math.max(0, this.#overdue - 1)
  }
}
