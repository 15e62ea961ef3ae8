/** Status, membership changes and leadership transfer from code, with the plan and the checks of `lockstep admin`. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import { Members, Voters } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { ClusterFile } from "../../shell/ClusterFile.ts"
import { problemOf, replicaProblems } from "../../shell/monitoring/Health.ts"
import type { Problem } from "../../shell/monitoring/Health.ts"
import { changesOf } from "../../shell/admin/MembersHttp.ts"
import type { Answered, Changing } from "../../shell/admin/MembersHttp.ts"
import { meant, nextStep, successorOf } from "../../shell/admin/MembershipPlan.ts"
import type { Aim } from "../../shell/admin/MembershipPlan.ts"
import type { ReplicaStatus } from "../../shell/replica/Replicated.ts"
import { diskOf, isServerId, placeOf, placeText, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { OutcomeUnknown } from "./errors.ts"
import type { Stopped } from "./errors.ts"
import type { Probe } from "./probing.ts"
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
  /** The replica's problems, in the words of `/status`. */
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
  /** At the leader: admits a member that was restarted with an empty directory, under a new id such as `s3.2`. */
  readonly replaceMember: (id: ServerId, options?: ChangeOptions) => Effect.Effect<void, ChangeError>
  /** At the leader: lets this voter lead or, by default, any voter that has the whole log. */
  readonly transferLeadership: (to?: ServerId) => Effect.Effect<void, ChangeError>
}

export interface Administered extends Changing {
  /** The addresses in the option `cluster`. Absent: the server runs alone. */
  readonly addresses?: ClusterFile["addresses"] | undefined
  /** Whether this peer has last introduced itself with another disk than the recorded one. */
  readonly hasOtherDisk?: (id: ServerId) => boolean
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
  return { id, role, term, leader, ...members, ...progress, version, problems: replicaProblems(status).map(problemOf) }
}

/** @internal */
export const administering = (
  replica: Administered,
  view: View<Hosted<unknown>>,
  timeoutMs: number,
  responds: Probe
): Administration => {
  const { members, transfer } = changesOf(replica.addresses ?? new Map(), replica, false)
  /** A request lists all members, so concurrent ones could undo each other. */
  const oneAtATime = Semaphore.makeUnsafe(1).withPermits(1)
  const stopped = Effect.map(view.ended, ({ reason }): Answered => ({ type: "unknown", reason }))
  const leading = Effect.flatMap(replica.status, (status): Effect.Effect<ReplicaStatus, ChangeError> => {
    if (view.stopped !== undefined) return Effect.fail(view.stopped)
    return status.role === "leader" ? Effect.succeed(status) : Effect.fail(new NotLeader({ leader: status.leader }))
  })

  const healthOf = Effect.fnUntraced(function*(member: ServerId, { id }: ReplicaStatus) {
    if (member === id || (yield* responds(member))) return "responds"
    return replica.hasOtherDisk?.(member) === true ? "has another disk" : "is silent"
  })
  /** The ids of a server in the configuration, oldest disk first. There are two while it is being replaced. */
  const disksOf = (id: ServerId, { configuration }: ReplicaStatus): ReadonlyArray<ServerId> =>
    meant(serverNameOf(id), Members(configuration)).toSorted((a, b) => diskOf(a) - diskOf(b))

  const addition = Effect.fnUntraced(function*(aim: Aim & { readonly type: "add" }) {
    const status = yield* leading
    const member = disksOf(aim.id, status).at(-1)
    if (member === undefined || (yield* healthOf(member, status)) !== "has another disk") return aim
    return yield* refuse(`${member} is already a member, with another disk: if that one is lost, call replaceMember`)
  })

  const replacement = Effect.fnUntraced(function*(id: ServerId, force: boolean): Effect.fn.Return<Aim, ChangeError> {
    const status = yield* leading
    const disks = disksOf(id, status)
    const latest = disks.at(-1)
    if (latest === undefined) return yield* refuse(`${id} is not a member`)
    const first = replica.addresses?.get(serverNameOf(id))
    const place = status.configuration.places?.[latest] ?? (first && placeText(first))
    if (place === undefined) return yield* refuse(`the address of ${id} is unknown`)
    // The plan for the latest disk resumes a replacement, or is complete already.
    const resumed: Aim = { type: "replace", by: latest, place }
    if (disks.length > 1 && id !== latest) return resumed
    const health = yield* healthOf(latest, status)
    if (health === "responds") return resumed
    if (health === "has another disk" || force) return { type: "replace", by: successorOf(disks), place }
    return yield* refuse(
      `${latest} does not respond: start it, or pass force. Give it an empty data directory only if its disk is lost`
    )
  })

  const change = Effect.fnUntraced(function*(
    id: ServerId,
    findAim: () => Effect.Effect<Aim, ChangeError>,
    { force = false }: ChangeOptions = {}
  ) {
    if (typeof id !== "string" || !isServerId(id)) return yield* refuse(`${id}: expected an id like s1`)
    if (replica.addresses === undefined) return yield* refuse("the server was started without the option cluster")
    /** The requests that the leader has taken, or may have. */
    let taken = 0
    let awaited = "an earlier change is complete"
    const steps = Effect.gen(function*() {
      const aim = yield* findAim()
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
      return change(id, () => addition({ type: "add", id, place: placeText(place), learner: member.learner === true }))
    },
    promoteMember: (id, options) => change(id, () => Effect.succeed({ type: "promote", ids: [id] }), options),
    removeMember: (id, options) => change(id, () => Effect.succeed({ type: "remove", ids: [id] }), options),
    replaceMember: (id, options) => change(id, () => replacement(id, options?.force === true), options),
    transferLeadership: (to) =>
      leading.pipe(Effect.andThen(Effect.raceFirst(transfer(to), stopped)), Effect.flatMap(outcomeOf))
  }
}
