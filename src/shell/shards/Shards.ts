/** The sharding runtime of a process: its tasks in each of its groups and in the controller. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../raft/Server.ts"
import type { Config, GroupId, Wish } from "../../shards/Configs.ts"
import type { GroupMembership } from "../GroupMembership.ts"
import type { Sharding } from "../Sharding.ts"
import { Mail } from "../Transport.ts"
import type { Letter } from "../Transport.ts"
import { ConfigCache, hear, syncConfigs } from "./ConfigCache.ts"
import { ClientTraffic } from "./ClientTraffic.ts"
import { GroupProbe, prober, receiversOf } from "./GroupProbe.ts"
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
import type { Support } from "./TenureClaims.ts"
import type { TenureClaim } from "./TenureRecords.ts"

export interface ShardsOptions {
  readonly sharing: Sharding
  /** Who takes part, if that can change: `sharing` goes by it. */
  readonly roster?: GroupMembership
  /** This server, which others hear of that. */
  readonly id?: ServerId
  /** Of a shard on its way (`MigrationDriverOptions`). */
  readonly pieceSize?: number
  /** Whether shards may be converted to intents now: no server is known to run an earlier version. Absent: always. */
  readonly converts?: () => boolean
  /** Whether these servers know group identities. Absent: all do. */
  readonly support?: (servers: ReadonlyArray<ServerId>) => Support
}

export interface Shards {
  readonly catalogue: ConfigCache
  /** Of the groups that have a replica here. */
  readonly handovers: ReadonlyMap<GroupId, MigrationDriver>
  /** While this server is one of the controller's. */
  readonly wishes: () => ControllerRequests | undefined
  /** Why the request would make shards unavailable; `undefined` if every group that gets shards by it runs. */
  readonly objection: (config: Config, wish: Wish) => Effect.Effect<string | undefined>
  /** Where clients' requests and looks go. */
  readonly router: Router
  /** Until the scope closes, the process has this replica of a group. */
  readonly serve: (group: GroupId, replica: GroupReplica) => Effect.Effect<void, never, Scope.Scope>
  /** And this one of the controller. */
  readonly control: (replica: ControllerReplica) => Effect.Effect<void, never, Scope.Scope>
}

/** The replica, whose group begins converted if it gets its shards by a cluster's first configuration. */
const startingConverted = (replica: GroupReplica, converts: () => boolean): GroupReplica => ({
  ...replica,
  ask: (request, patience) => {
    const starts = request.type === "reconfigure" && request.config.num === 1 && converts()
    return replica.ask(starts ? { ...request, converted: true } : request, patience)
  }
})

/** Runs the sharding tasks until the scope closes. */
export const serveShards = Effect.fnUntraced(function*(
  { converts = () => true, id, pieceSize, roster, sharing, support = () => "all" }: ShardsOptions
): Effect.fn.Return<Shards, never, Mail | Scope.Scope> {
  const { groups } = sharing
  const mail = yield* Mail
  const scope = yield* Effect.scope
  const catalogue = new ConfigCache(sharing.shards)
  const handovers = new Map<GroupId, MigrationDriver>()
  const traffic = new ClientTraffic()
  const probe = new GroupProbe((g) => groups.get(g) ?? [], (dest, text) => mail.send(dest, text))
  let controller: { readonly replica: ControllerReplica; readonly wishes: ControllerRequests } | undefined

  const reply = (source: ServerId, word: ShardMessage | undefined) => word === undefined ? Effect.void : mail.send(source, encodeShardMessage(word))
  const membersOf = (group: GroupId): ReadonlyArray<ServerId> => roster?.membersOf(`${group}`) ?? groups.get(group) ?? []

  const answerClaim = (source: ServerId, claim: TenureClaim): Effect.Effect<void> => {
    const { group, num } = claim
    if (controller === undefined) return Effect.void
    const answered = Effect.flatMap(controller.wishes.claim(claim, membersOf(group).includes(source)), (owner) =>
      owner === undefined ? Effect.void : reply(source, { type: "owner", group, num, owner }))
    return Effect.asVoid(Effect.forkIn(answered, scope))
  }

  const tenuresOf = (group: GroupId): TenureClaims =>
    new TenureClaims({
      group,
      catalogue,
      support: () => ({ members: support(membersOf(group)), controller: support(sharing.controller) }),
      send: (claim) => Effect.forEach(sharing.controller, (dest) => reply(dest, { type: "claim", ...claim }), { discard: true })
    })

  const take = (source: ServerId, text: string): Effect.Effect<void> => {
    const word = decodeShardMessage(text)
    switch (word?.type) {
      case undefined:
        return Effect.void
      case "configs":
      case "configsAfter":
        return reply(source, hear(catalogue, word))
      case "members":
      case "membersAfter":
        return roster === undefined ? Effect.void : reply(source, handleMembershipGossip(roster, withoutFormerGroups(word, roster, catalogue.latest, id)))
      case "claim":
        return answerClaim(source, word)
      case "owner":
        return handovers.get(word.group)?.hear(source, word) ?? Effect.void
      case "offer":
      case "piece":
        return handovers.get(word.to)?.hear(source, word) ?? Effect.void
      case "opinion":
        if (word.from === prober) return Effect.sync(() => probe.hear(word))
        return handovers.get(word.from)?.hear(source, word) ?? Effect.void
    }
  }
  const takeAll = (letters: ReadonlyArray<Letter>) => Effect.forEach(letters, ({ source, text }) => take(source, text), { discard: true })

  yield* mail.receive.pipe(Effect.flatMap(takeAll), Effect.forever, Effect.forkScoped)
  yield* Effect.forkScoped(syncConfigs(catalogue, () => ({ servers: sharing.controller, applied: controller?.replica.applied })))
  if (roster !== undefined && id !== undefined) yield* Effect.forkScoped(gossipMembership(roster, id))
  return {
    catalogue,
    handovers,
    wishes: () => controller?.wishes,
    objection: (config, wish) => probe.objection(receiversOf(config, wish).filter((g) => groups.has(g))),
    router: yield* route({ catalogue, here: handovers, groups, converts }),
    serve: Effect.fnUntraced(function*(group, given) {
      const replica = startingConverted(given, converts)
      const options = { group, replica, catalogue, tenures: tenuresOf(group), groups, pieceSize, traffic }
      handovers.set(group, yield* Effect.provideService(driveMigrations(options), Mail, mail))
      yield* Effect.addFinalizer(() => Effect.sync(() => handovers.delete(group)))
    }),
    control: Effect.fnUntraced(function*(replica) {
      const claims = (group: GroupId): boolean => support(membersOf(group)) !== "lacking"
      controller = { replica, wishes: yield* makeControllerRequests({ replica, catalogue, claims, groups: [...groups.keys()] }) }
      yield* Effect.addFinalizer(() => Effect.sync(() => { controller = undefined }))
    })
  }
})
