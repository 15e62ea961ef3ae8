/** Admin requests at the controller's leader: the driver of the tasks of src/shards/Controller.ts. */
import * as Effect from "effect/Effect"
import { makeClerk } from "../../client/Clerk.ts"
import type { ClerkError } from "../../client/Clerk.ts"
import { Servers } from "../../client/Servers.ts"
import type { MeasuredKV } from "../../kv/Machine.ts"
import type { Reply, Request } from "../../kv/Sessions.ts"
import type { ServerId } from "../../raft/Server.ts"
import { change, holderOf } from "../../shards/Configs.ts"
import type { Config, GroupId, Wish } from "../../shards/Configs.ts"
import { Begin, Step, Wanted } from "../../shards/Controller.ts"
import type { Task, TaskEvent } from "../../shards/Controller.ts"
import { joins } from "../../shards/GroupIdentity.ts"
import type { Readable, ReplicaStatus } from "../replica/Replica.ts"
import type { ConfigCache } from "./ConfigCache.ts"
import { claimTenure, openTenure } from "./TenureRecords.ts"
import type { Owner, TenureClaim } from "./TenureRecords.ts"

export type ControllerReplica = Pick<Readable<MeasuredKV, Request, Reply>, "applied" | "ask" | "id"> & {
  readonly status: Effect.Effect<Pick<ReplicaStatus, "stalledMs">>
}

/** The outcome of an admin request. */
export type Outcome =
  /** The request succeeded, and `config` is the latest configuration. A request without a change only reads it. */
  | { readonly type: "done"; readonly config: Config }
  /** The change is invalid, or is already in effect. */
  | { readonly type: "refused"; readonly reason: string }
  | { readonly type: "notLeader"; readonly leader: ServerId | null }
  /** Nothing has changed, and nothing will. */
  | { readonly type: "notDone"; readonly reason: string }
  /** The change may have taken effect, or may still. */
  | { readonly type: "unknown"; readonly reason: string }

export interface ControllerRequests {
  readonly grant: (wish: Wish) => Effect.Effect<Outcome>
  /** Reads the latest configuration through the log. */
  readonly latest: Effect.Effect<Outcome>
  /** The tenure's owner after the claim; `undefined`: this server cannot tell now. */
  readonly claim: (claim: TenureClaim, isListed: boolean) => Effect.Effect<Owner | undefined>
}

/** The timeout for each log entry. */
const entryTimeoutMs = 3000

const list = (numbers: Iterable<number>): string => [...numbers].join(", ")

/** Why the admin request cannot be applied to this configuration. */
export const reasonAgainst = (config: Config, wish: Wish): string => {
  switch (wish.type) {
    case "join":
      return `group ${list(wish.groups.filter((g) => config.groups.includes(g)))} has joined already`
    case "leave":
      return `group ${list(wish.groups.filter((g) => !config.groups.includes(g)))} has not joined (${
        config.groups.length === 0 ? "no group has" : `joined groups: ${list(config.groups)}`
      })`
    case "move": {
      const { group, shard } = wish
      if (config.holder[shard - 1] === undefined)
        return `there is no shard ${shard} (there are 1 to ${config.holder.length})`
      return holderOf(config, shard) === group
        ? `group ${group} has shard ${shard} already`
        : reasonAgainst(config, { type: "leave", groups: [group] })
    }
  }
}

const eventOf = ({ _tag }: ClerkError): TaskEvent => ({
  type: _tag === "OutcomeUnknown" || _tag === "SessionExpired" ? "timeout" : "failure"
})

const outcomeOf = ({ known, phase, wish }: Task, reason: string): Outcome => {
  if (phase === "done") return { type: "done", config: known }
  if (phase === "refused") return { type: "refused", reason: reasonAgainst(known, wish!) }
  return { type: phase === "notDone" ? "notDone" : "unknown", reason }
}

const dataLossText = (latest: number, witnessed: number): string =>
  `the controller has ${latest} configurations, but a server is in configuration ${witnessed}, so the controller has lost its data. `
  + "Start the original controller (the field `controller` of the cluster file), or restore a backup: lockstep restore"

export interface ControllerRequestsOptions {
  readonly replica: ControllerReplica
  readonly catalogue: ConfigCache
  /** The groups in the cluster file. */
  readonly groups: ReadonlyArray<GroupId>
}

export const makeControllerRequests = Effect.fnUntraced(
  function*({
    catalogue,
    groups,
    replica
  }: ControllerRequestsOptions): Effect.fn.Return<ControllerRequests> {
    // The leader sends its requests only to itself.
    const self = Servers.of({ ids: [replica.id], ask: (_, request, timeoutMs) => replica.ask(request, timeoutMs) })
    const clerk = yield* Effect.provideService(makeClerk({ patience: entryTimeoutMs }), Servers, self)

    /** Opens the tenures that begin with the configuration which the task is about to write. */
    const openTenures = ({ known, phase, wish }: Task): Effect.Effect<void, ClerkError> => {
      if (phase !== "write") return Effect.void
      const next = change(known, wish!)!
      const joining = next.groups.filter((group) => joins(known, next, group))
      return Effect.forEach(joining, (group) => openTenure(clerk, { group, num: next.num }), {
        concurrency: "unbounded",
        discard: true
      })
    }

    /**
     * Executes the task's operations until it has an outcome. `witnessed`: a configuration that existed before the task
     * began. `reason`: why the latest operation got no reply.
     */
    const drive = (task: Task, witnessed: number, reason = ""): Effect.Effect<Outcome> => {
      const { known, phase } = task
      catalogue.learn([known])
      if ((phase === "write" || phase === "refused") && known.num < witnessed) {
        return Effect.succeed({ type: "refused", reason: dataLossText(known.num, witnessed) })
      }
      const operation = Wanted(task)
      if (operation === undefined) return Effect.succeed(outcomeOf(task, reason))
      return Effect.matchEffect(openTenures(task), {
        onFailure: (error) => drive(Step(task, { type: "failure" }), witnessed, error.message),
        onSuccess: () =>
          Effect.matchEffect(clerk.execute(operation), {
            onSuccess: (response) => drive(Step(task, { type: "reply", response }), witnessed),
            onFailure: (error) => drive(Step(task, eventOf(error)), witnessed, error.message)
          })
      })
    }

    const run = (wish: Wish | null): Effect.Effect<Outcome> =>
      Effect.suspend(() => drive(Begin(wish, catalogue.latest), catalogue.witnessed))

    /** `applied` waits for the disk, so a server whose disk has stalled names no leader. */
    const currentLeader = Effect.flatMap(
      replica.status,
      ({ stalledMs }) =>
        stalledMs === undefined ? Effect.map(replica.applied, ({ leader }) => leader) : Effect.succeed(null)
    )

    /** The claims in progress. Claims are repeated, and must not pile up behind a slow log. */
    const pendingClaims = new Set<string>()

    const claim = (claimed: TenureClaim, isListed: boolean): Effect.Effect<Owner | undefined> =>
      Effect.suspend(() => {
        const name = `${claimed.group} ${claimed.num} ${claimed.identity}`
        if (pendingClaims.has(name) || claimed.num > catalogue.latest.num) return Effect.undefined
        pendingClaims.add(name)
        return currentLeader.pipe(
          Effect.flatMap((leader): Effect.Effect<Owner | undefined, ClerkError> =>
            leader !== replica.id
              ? Effect.undefined
              : isListed
              ? claimTenure(clerk, claimed)
              : Effect.succeed("unlisted")
          ),
          Effect.orElseSucceed(() => undefined),
          Effect.ensuring(Effect.sync(() => pendingClaims.delete(name)))
        )
      })

    /** Runs `work` only on the leader. Any other server redirects. */
    const onLeader = (work: Effect.Effect<Outcome>): Effect.Effect<Outcome> =>
      Effect.flatMap(
        currentLeader,
        (leader) => leader === replica.id ? work : Effect.succeed<Outcome>({ type: "notLeader", leader })
      )

    return {
      grant: (wish) => {
        const named = wish.type === "move" ? [wish.group] : wish.groups
        const unknown = named.find((g) => !groups.includes(g))
        return unknown === undefined
          ? onLeader(run(wish))
          : Effect.succeed<Outcome>({
            type: "refused",
            reason: `there is no group ${unknown} (the cluster file has ${list(groups)})`
          })
      },
      latest: onLeader(run(null)),
      claim
    }
  }
)
