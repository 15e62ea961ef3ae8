/** Status, membership changes and leadership transfer from code, with the plan and the checks of `lockstep admin`. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import { Voters } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { ClusterFile } from "../../shell/ClusterFile.ts"
import { replicaProblems } from "../../shell/monitoring/Health.ts"
import type { Problem } from "../../shell/monitoring/Health.ts"
import { changesOf } from "../../shell/admin/MembersHttp.ts"
import type { Answered, Changing } from "../../shell/admin/MembersHttp.ts"
import { nextStep } from "../../shell/admin/MembershipPlan.ts"
import type { Aim } from "../../shell/admin/MembershipPlan.ts"
import type { ReplicaStatus } from "../../shell/replica/Replicated.ts"
import { isServerId, placeOf, placeText } from "../../wire/ServerAddresses.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { OutcomeUnknown } from "./errors.ts"
import type { Stopped } from "./errors.ts"
import type { View } from "./View.ts"

/** Only the leader makes this change. Repeat the call at `leader`, or later if that is `null`. */
export class NotLeader extends Data.TaggedError("NotLeader")<{ readonly leader: ServerId | null }> {
  readonly mayHaveTakenEffect = false
  override readonly message = `not the leader: ${this.leader === null ? "no leader is known" : `${this.leader} leads`}`
}

/** The change is invalid or unsafe, or could not begin within the timeout. */
export class ChangeRefused extends Data.TaggedError("ChangeRefused")<{ readonly reason: string }> {
  readonly mayHaveTakenEffect = false
  override readonly message = `change refused: ${this.reason}`
}

/** After `OutcomeUnknown`, a change may be partly done. The same call resumes it. */
export type ChangeError = NotLeader | ChangeRefused | OutcomeUnknown | Stopped

export interface ChangeOptions {
  /** Makes the change even if it depends on servers that do not respond. The group may lose its quorum. */
  readonly force?: boolean | undefined
}

export interface NewMember {
  /** The server's address for its peers, as `HOST:PORT`. */
  readonly peers: string
  readonly http?: string | undefined
  /** The server gets no vote until `promoteMember`. */
  readonly learner?: boolean | undefined
}

type Progress = "commitIndex" | "lastApplied" | "lastIndex" | "snapshotIndex"

export interface NodeStatus extends Pick<ReplicaStatus, "id" | "leader" | "role" | "term" | Progress> {
  /** During a change, both the old and the new voters. */
  readonly voters: ReadonlyArray<ServerId>
  readonly learners: ReadonlyArray<ServerId>
  /** The group's version of the machine; 0 until this server knows it. */
  readonly version: number
  /** The replica's problems, in the words of `/health`. */
  readonly problems: ReadonlyArray<Problem>
}

export interface Administration {
  /** This server's own view. The call asks no other server. */
  readonly status: Effect.Effect<NodeStatus, Stopped>
  /** At the leader: adds a server that was started with `join`. It catches up as a learner, and then votes. */
  readonly addMember: (id: ServerId, member: NewMember) => Effect.Effect<void, ChangeError>
  /** At the leader: makes a learner a voter, once it has caught up. */
  readonly promoteMember: (id: ServerId, options?: ChangeOptions) => Effect.Effect<void, ChangeError>
  /** At the leader: removes the server if it is a member. A removed server stops. */
  readonly removeMember: (id: ServerId, options?: ChangeOptions) => Effect.Effect<void, ChangeError>
  /** At the leader: lets this voter lead or, by default, any voter that has the whole log. */
  readonly transferLeadership: (to?: ServerId) => Effect.Effect<void, ChangeError>
}

export interface Administered extends Changing {
  /** The addresses in the option `cluster`. Absent: the server runs alone. */
  readonly addresses?: ClusterFile["addresses"] | undefined
}

/** The pause between two looks at a change that has to wait. */
const pauseMs = 50

const refuse = (reason: string): Effect.Effect<never, ChangeRefused> => Effect.fail(new ChangeRefused({ reason }))

const outcomeOf = (answer: Answered): Effect.Effect<void, ChangeError> => {
  if (answer.type === "done") return Effect.void
  if (answer.type === "outdated") return refuse("the members have changed meanwhile")
  if (answer.type === "notLeader") return Effect.fail(new NotLeader({ leader: answer.leader }))
  return answer.type === "refused" ? refuse(answer.reason) : Effect.fail(new OutcomeUnknown({ reason: answer.reason }))
}

const nodeStatus = (status: ReplicaStatus, version: number): NodeStatus => {
  const { commitIndex, configuration, id, lastApplied, lastIndex, leader, role, snapshotIndex, term } = status
  const members = { voters: [...Voters(configuration)], learners: [...configuration.learners] }
  const progress = { commitIndex, lastApplied, lastIndex, snapshotIndex }
  return { id, role, term, leader, ...members, ...progress, version, problems: replicaProblems(status) }
}

/** @internal */
export const administering = (
  replica: Administered,
  view: View<Hosted<unknown>>,
  timeoutMs: number
): Administration => {
  const { members, transfer } = changesOf(replica.addresses ?? new Map(), replica, false)
  /** A request lists all members, so concurrent ones could undo each other. */
  const oneAtATime = Semaphore.makeUnsafe(1).withPermits(1)
  const stopped = Effect.map(view.ended, ({ reason }): Answered => ({ type: "unknown", reason }))
  const leading = Effect.flatMap(replica.status, (status): Effect.Effect<ReplicaStatus, ChangeError> => {
    if (view.stopped !== undefined) return Effect.fail(view.stopped)
    return status.role === "leader" ? Effect.succeed(status) : Effect.fail(new NotLeader({ leader: status.leader }))
  })

  const change = Effect.fnUntraced(function*(id: ServerId, aim: Aim, { force = false }: ChangeOptions = {}) {
    if (typeof id !== "string" || !isServerId(id)) return yield* refuse(`${id}: expected an id like s1`)
    if (replica.addresses === undefined) return yield* refuse("the server was started without the option cluster")
    /** The requests that the leader has taken, or may have. */
    let taken = 0
    let awaited = "an earlier change is complete"
    const steps = Effect.gen(function*() {
      for (;;) {
        const status = yield* leading
        const { configuration: from } = status
        const known = from.places?.[id]
        if (aim.type === "add" && known !== undefined && known !== aim.place)
          return yield* refuse(`${id} is already a member, at ${known}`)
        const next = nextStep(aim, status)
        if (next.type === "done") return
        if (next.type === "refused") return yield* refuse(next.reason)
        awaited = next.type === "wait" ? next.until : next.does
        if (next.type === "wait") {
          yield* Effect.sleep(pauseMs)
          continue
        }
        taken++
        const answer = yield* Effect.raceFirst(members({ ...next.wish, from, force }), stopped)
        if (answer.type !== "done" && answer.type !== "unknown") taken--
        // A leader that has removed itself may stop before it replies.
        if (nextStep(aim, yield* replica.status).type === "done") return
        yield* outcomeOf(answer)
      }
    })
    const timedOut = () => refuse(`timed out after ${timeoutMs} ms of waiting until ${awaited}`)
    return yield* Effect.mapError(
      Effect.timeoutOrElse(oneAtATime(steps), { duration: timeoutMs, orElse: timedOut }),
      (cause) => taken === 0 ? cause : new OutcomeUnknown({ reason: "reason" in cause ? cause.reason : cause.message })
    )
  })

  return {
    status: Effect.map(replica.status, (status) => nodeStatus(status, view.applied?.state.program?.version ?? 0)),
    addMember: (id, member) => {
      const place = placeOf(JSON.stringify({ peers: member?.peers, http: member?.http }))
      if (place === undefined) return refuse(`the addresses of ${id}: expected HOST:PORT`)
      return change(id, { type: "add", id, place: placeText(place), learner: member.learner === true })
    },
    promoteMember: (id, options) => change(id, { type: "promote", ids: [id] }, options),
    removeMember: (id, options) => change(id, { type: "remove", ids: [id] }, options),
    transferLeadership: (to) =>
      leading.pipe(Effect.andThen(Effect.raceFirst(transfer(to), stopped)), Effect.flatMap(outcomeOf))
  }
}
