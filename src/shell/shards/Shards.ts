/** The sharding runtime of a process: its tasks in each of its groups and in the controller. */
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../raft/Server.ts"
import type { Config, GroupId, Wish } from "../../shards/Configs.ts"
import type { GroupMembership } from "../GroupMembership.ts"
import type { Sharding } from "../Sharding.ts"
import { scopedTaskRunner, startTask, taskRunner } from "../../wire/Tasks.ts"
import { Mail } from "../Transport.ts"
import type { Letter } from "../Transport.ts"
import { ConfigCache, hear, syncConfigs } from "./ConfigCache.ts"
import { ClientTraffic } from "./ClientTraffic.ts"
import { GroupProbe, prober } from "./GroupProbe.ts"
import type { Objection } from "./GroupProbe.ts"
import { driveMigrations } from "./MigrationDriver.ts"
import type { GroupReplica, MigrationDriver } from "./MigrationDriver.ts"
import { gossipMembership, handleMembershipGossip, withoutFormerGroups } from "./MembershipGossip.ts"
import { route } from "./Router.ts"
import type { Router } from "./Router.ts"
import { makeControllerRequests } from "./ControllerRequests.ts"
import type { ControllerReplica, ControllerRequests } from "./ControllerRequests.ts"
import { decodeShardMessage, encodeShardMessage } from "./ShardMessages.ts"
import type { ShardMessage } from "./ShardMessages.ts"
import { TenureClaims } from "./TenureClaims.ts"
import type { TenureClaim } from "./TenureRecords.ts"

export interface ShardsOptions {
  readonly sharing: Sharding
  /** The membership of the groups, if it can change. `sharing` then follows it. */
  readonly roster?: GroupMembership
  /** This server's id, for membership gossip. */
  readonly id?: ServerId
  /** The chunk size for migrations (`MigrationDriverOptions`). */
  readonly pieceSize?: number | undefined
}

export interface Shards {
  readonly catalogue: ConfigCache
  /** The migration drivers of the groups that have a replica in this process. */
  readonly handovers: ReadonlyMap<GroupId, MigrationDriver>
  /** The handler of admin requests; `undefined` unless this server is a member of the controller. */
  readonly wishes: () => ControllerRequests | undefined
  /** Why the request is risky; `undefined` if every group that gets shards by it runs and has room. */
  readonly objection: (config: Config, wish: Wish) => Effect.Effect<Objection | undefined>
  /** The router for clients' requests and reads. */
  readonly router: Router
  /** Registers this process's replica of a group until the scope closes. */
  readonly serve: (group: GroupId, replica: GroupReplica) => Effect.Effect<void, never, Scope.Scope>
  /** Registers this process's replica of the controller until the scope closes. */
  readonly control: (replica: ControllerReplica) => Effect.Effect<void, never, Scope.Scope>
}

/** Wraps the replica so that its group starts converted if the cluster's first configuration gives it shards. */
const startingConverted = (replica: GroupReplica): GroupReplica => ({
  ...replica,
  ask: (request, timeoutMs) => {
    const starts = request.type === "reconfigure" && request.config.num === 1
    return replica.ask(starts ? { ...request, converted: true } : request, timeoutMs)
  }
})

/** Runs the sharding tasks until the scope closes. */
export const serveShards = Effect.fnUntraced(function*(
  { id, pieceSize, roster, sharing }: ShardsOptions
): Effect.fn.Return<Shards, never, Mail | Scope.Scope> {
  const { groups } = sharing
  const mail = yield* Mail
  const fork = yield* scopedTaskRunner("reply to a claim")
  const handle = yield* taskRunner("handling of a shard message")
  const catalogue = new ConfigCache(sharing.shards)
  const handovers = new Map<GroupId, MigrationDriver>()
  const traffic = new ClientTraffic()
  const probe = new GroupProbe(groups, mail.post)
  let controller: { readonly replica: ControllerReplica; readonly wishes: ControllerRequests } | undefined

  const reply = (source: ServerId, message: ShardMessage | undefined): void =>
    message && mail.post(source, encodeShardMessage(message))
  const membersOf = (group: GroupId): ReadonlyArray<ServerId> =>
    roster?.membersOf(`${group}`) ?? groups.get(group) ?? []

  const replyToClaim = Effect.fnUntraced(function*(source: ServerId, claim: TenureClaim) {
    const { group, num } = claim
    if (controller === undefined) return
    const owner = yield* controller.wishes.claim(claim, membersOf(group).includes(source))
    if (owner !== undefined) reply(source, { type: "owner", group, num, owner })
  })

  const tenuresOf = (group: GroupId): TenureClaims =>
    new TenureClaims({
      group,
      catalogue,
      send: (claim) => sharing.controller.forEach((dest) => reply(dest, { type: "claim", ...claim }))
    })

  const dispatch = ({ source, text }: Letter): void => {
    const message = decodeShardMessage(text)
    switch (message?.type) {
      case undefined:
        return
      case "configs":
      case "configsAfter":
        return reply(source, hear(catalogue, message))
      case "members":
      case "membersAfter":
        if (roster === undefined) return
        return reply(source, handleMembershipGossip(roster, withoutFormerGroups(message, roster, catalogue.latest, id)))
      case "claim":
        return void fork(replyToClaim(source, message))
      case "owner":
        return handovers.get(message.group)?.hear(source, message)
      case "offer":
      case "piece":
        return handovers.get(message.to)?.hear(source, message)
      case "opinion":
        if (message.from === prober) return probe.hear(message)
        return handovers.get(message.from)?.hear(source, message)
    }
  }

  // A message to this process arrives while its sender runs, so it is queued. No handler waits, so the queue stays short.
  const letters = yield* Effect.acquireRelease(Queue.unbounded<Letter>(), Queue.shutdown)
  mail.listen((letter) => Queue.offerUnsafe(letters, letter))
  yield* Queue.takeAll(letters).pipe(
    // Each message is a task of its own, so the defect of a handler ends neither the dispatcher nor the batch.
    Effect.map((all) => all.forEach((letter) => handle(Effect.sync(() => dispatch(letter))))),
    Effect.forever,
    startTask("shard message dispatch")
  )
  yield* startTask(
    syncConfigs(catalogue, () => ({ servers: sharing.controller, applied: controller?.replica.applied })),
    "configuration polling"
  )
  if (roster !== undefined && id !== undefined) yield* startTask(gossipMembership(roster, id), "membership gossip")
  return {
    catalogue,
    handovers,
    wishes: () => controller?.wishes,
    objection: (config, wish) => probe.objection(config, wish),
    router: yield* route({ catalogue, here: handovers, groups }),
    serve: Effect.fnUntraced(function*(group, groupReplica) {
      const replica = startingConverted(groupReplica)
      const options = { group, replica, catalogue, tenures: tenuresOf(group), groups, pieceSize, traffic }
      handovers.set(group, yield* Effect.provideService(driveMigrations(options), Mail, mail))
      yield* Effect.addFinalizer(() => Effect.sync(() => handovers.delete(group)))
    }),
    control: Effect.fnUntraced(function*(replica) {
      controller = {
        replica,
        wishes: yield* makeControllerRequests({ replica, catalogue, groups: [...groups.keys()] })
      }
      yield* Effect.addFinalizer(() =>
        Effect.sync(() => {
          controller = undefined
        })
      )
    })
  }
})
