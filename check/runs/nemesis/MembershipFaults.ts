/** Membership changes and leadership transfers as faults. Clients must notice only a short delay. */
import * as Effect from "effect/Effect"
import { Members as Configured } from "../../../src/raft/Server.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Answered } from "../../../src/shell/admin/MembersHttp.ts"
import { meant, nextStep, successorOf } from "../../../src/shell/admin/MembershipPlan.ts"
import type { ShardedStatus } from "../../../src/shell/admin/ShardedHttp.ts"
import type { Wish } from "../../../src/shell/replica/MembershipStatus.ts"
import type { Status } from "../../../src/shell/replica/Replica.ts"
import { controllerName } from "../../../src/shell/GroupMembership.ts"
import { adminRequest } from "./adminRequest.ts"
import type { Deadlines } from "./Deadlines.ts"
import { diskFaults } from "./DiskFaults.ts"
import { deposed, faults, leaderOf } from "./Faults.ts"
import type { Fault, Scene } from "./Faults.ts"

/** Milliseconds for a look at a server, for a change, and between two attempts. */
const lookTime = 1_000
const wishTime = 10_000
const pause = 50
/** Within so many a change must be over. */
const longest = 180_000

/** The admin client that changes the cluster's membership and leader. */
export class Members {
  /** HOST:PORT of each server. */
  readonly #http: ReadonlyMap<ServerId, string>
  /** Where groups share the keys out: what they and the controller are called. All of them change alike. */
  readonly #logs: ReadonlyArray<string | undefined>
  readonly #deadlines: Deadlines
  /** By which the log knows those that have lost a disk. */
  readonly #ids = new Map<ServerId, ServerId>()

  constructor(http: ReadonlyMap<ServerId, string>, logs: ReadonlyArray<string | undefined>, deadlines: Deadlines) {
    this.#http = http
    this.#logs = logs
    this.#deadlines = deadlines
  }

  idOf(server: ServerId): ServerId {
    return this.#ids.get(server) ?? server
  }

  /** Takes this one's vote, or gives it back, wherever it is a member; whether it is so in the end. */
  vote(id: ServerId, has: boolean): Effect.Effect<boolean> {
    return this.#ask(
      `${id} has not ${has ? "gained" : "lost"} its vote`,
      ({ changing, configuration: { learners, voters } }) => {
        if (changing) return "wait"
        const [own] = voters as [ReadonlyArray<ServerId>]
        const isMember = own.includes(id) || learners.includes(id)
        if (!isMember || own.includes(id) === has) return undefined
        const others = own.filter((j) => j !== id)
        return has
          ? { voters: [...others, id].sort(), learners: learners.filter((j) => j !== id) }
          : { voters: others, learners: [...learners, id].sort() }
      }
    )
  }

  /** Lets a server take part with the disk that it has now: by which id, if it does in the end. */
  replace(server: ServerId): Effect.Effect<ServerId | undefined> {
    const by = successorOf([this.idOf(server)])
    const wish = (status: Status): Wish | "wait" | undefined => {
      // It isn't in every group.
      if (meant(server, Configured(status.configuration)).length === 0) return undefined
      const next = nextStep({ type: "replace", by, place: "" }, status)
      // Where it is, the cluster file says.
      return next.type === "done"
        ? undefined
        : next.type === "change"
        ? { voters: next.wish.voters, learners: next.wish.learners }
        : "wait"
    }
    return Effect.map(this.#ask(`${server} isn't replaced`, wish), (isOver) => {
      if (isOver) this.#ids.set(server, by)
      return isOver ? by : undefined
    })
  }

  /** Asks whoever leads each log for what is wished next, until that is nothing (`undefined`); whether it came to that. `late`: it didn't. */
  #ask(late: string, next: (status: Status) => Wish | "wait" | undefined): Effect.Effect<boolean> {
    return Effect.reduce(
      this.#logs,
      () => true,
      (isSo, log) =>
        isSo
          ? Effect.map(this.#deadlines.meets(this.#askOf(log, next), longest, late), (isOver) => isOver === true)
          : Effect.succeed(false)
    )
  }

  #askOf(log: string | undefined, next: (status: Status) => Wish | "wait" | undefined): Effect.Effect<true> {
    const attempt: Effect.Effect<true> = Effect.gen({ self: this }, function*() {
      for (const address of this.#http.values()) {
        const status = statusIn(yield* adminRequest<Status | ShardedStatus>(address, "/status", lookTime), log)
        if (status?.role !== "leader") continue
        const wish = next(status)
        if (wish === undefined) return true
        if (wish !== "wait")
          yield* adminRequest<Answered>(address, `${pathOf(log)}/members`, wishTime, { ...wish, force: true })
      }
      yield* Effect.sleep(pause)
      return yield* attempt
    })
    return attempt
  }

  /** Asks the leader to hand leadership on, of all that it leads, to a certain server or any. */
  transfer(leader: ServerId, to?: ServerId): Effect.Effect<unknown> {
    return Effect.forEach(
      this.#logs,
      (log) => adminRequest<Answered>(this.#http.get(leader)!, `${pathOf(log)}/transfer`, wishTime, { to })
    )
  }
}

const pathOf = (log: string | undefined): string => log === undefined ? "" : `/groups/${log}`

const statusIn = (status: Status | ShardedStatus | undefined, log: string | undefined): Status | undefined =>
  status === undefined || !("groups" in status)
    ? status
    : log === controllerName
    ? status.controller
    : status.groups[Number(log)]

/** A voter, now and then the leader, has no vote for a while; what is left decides without it. */
const demote: Fault = {
  name: "demote",
  kind: "members",
  lasts: 1_000,
  strike: Effect.fnUntraced(function*(scene: Scene) {
    const members = scene.members!
    const voters = [...scene.servers.keys()].map((server) => members.idOf(server)).sort()
    const id = scene.random.percent(50) ? members.idOf(leaderOf(scene)) : scene.random.of(voters)
    yield* members.vote(id, false)
    const from = scene.now()
    return {
      label: id,
      bite: () => {
        const { answered } = scene.clients.during(from, scene.now())
        return { bit: answered > 0, evidence: `${answered} operations were answered while ${id} had no vote` }
      },
      end: Effect.asVoid(members.vote(id, true))
    }
  })
}

const transfer: Fault = {
  name: "transfer",
  kind: "members",
  lasts: 300,
  strike: Effect.fnUntraced(function*(scene: Scene) {
    const { term } = scene.watch
    const leader = leaderOf(scene)
    yield* scene.members!.transfer(leader)
    return { label: leader, bite: () => deposed(scene, term), end: Effect.void }
  })
}

/** Of who takes part, who leads, and with which disk. */
export const memberFaults: ReadonlyArray<Fault> = [demote, transfer, ...diskFaults]

/** Everything that can befall a cluster of ours that is one group. */
export const ownFaults: ReadonlyArray<Fault> = [...faults, ...memberFaults]
