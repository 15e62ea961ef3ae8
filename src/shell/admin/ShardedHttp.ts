/**
 * The admin endpoints of a sharded server: those of `AdminHttp.ts` for each of its groups. The controller's servers
 * also serve shard configurations (`GET /config`, `/config/N`) and accept requests for the next one (`POST /wish`).
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import { mapMachine } from "../../kv/Machine.ts"
import * as Table from "../../kv/Table.ts"
import type { Config, Wish, GroupId, Shard } from "../../shards/Configs.ts"
import { awaited, serves } from "../../shards/Group.ts"
import { isNamed } from "../../shards/GroupIdentity.ts"
import { groupMachine } from "../../shards/Machine.ts"
import { bytesOfShard } from "../../shards/Sizes.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import type { ReplicaStatus, Status } from "../replica/Replica.ts"
import { controllerName } from "../GroupMembership.ts"
import type { MigrationDriver, MigrationProgress } from "../shards/MigrationDriver.ts"
import type { Outcome } from "../shards/ControllerRequests.ts"
import { healthRoutes, metricsRoute, reportedAddresses } from "./AdminHttp.ts"
import type { ProcessStatus } from "./AwaitingAdmission.ts"
import { directoryProblem, error, replicaProblems } from "../monitoring/Health.ts"
import type { Diagnosis } from "../monitoring/Health.ts"
import { answersOf } from "./MembersHttp.ts"
import { metricsOf } from "../monitoring/Metrics.ts"
import type { Measured } from "../monitoring/Metrics.ts"
import type { GroupId as GroupName } from "../Transport.ts"
import { ShardedGroups } from "./ShardedGroups.ts"
import type { Verdict } from "../identity/Verdict.ts"

/** The status of one of a server's groups. */
export interface GroupStatus extends ReplicaStatus, Partial<MigrationProgress> {
  /** The number of the configuration that the group is in. */
  readonly config: number
  readonly keys: number
  readonly sessions: number
  readonly bytes: number
  /** The shards that the group serves, its incoming shards, and its outgoing shards. */
  readonly has: ReadonlyArray<Shard>
  readonly awaits: ReadonlyArray<Shard>
  readonly hands: ReadonlyArray<{ readonly shard: Shard; readonly to: GroupId }>
  /** The size of each shard that the group holds, without its incoming and its frozen shards. */
  readonly sizes?: ReadonlyArray<{ readonly shard: Shard; readonly keys: number; readonly bytes: number }>
  /** At the leader: why the group cannot take its shards, if only an operator can change that. */
  readonly refusal?: string | undefined
}

export interface ShardedStatus extends HostedStatus, ProcessStatus {}

interface HostedStatus {
  readonly id: string
  readonly controller?: Status
  /** The groups of which the server is a member. */
  readonly groups: Readonly<Record<GroupId, GroupStatus>>
  /** The peers that have yet to record the server's disk; absent once the disk is admitted. */
  readonly waitsFor?: ReadonlyArray<ServerId>
  /** The verdict on the data directory, while the server waits. */
  readonly directory?: Verdict
  /**
   * The groups, including the controller, whose data the server has lost and cannot serve; absent if there are none.
   */
  readonly lost?: ReadonlyArray<GroupName>
  /** The verdict on the directory of each group in `lost`. */
  readonly directories?: Readonly<Record<GroupName, Verdict>>
  /** The latest configuration that the server knows. */
  readonly config: Config
}

const statusOf = (
  migration: MigrationDriver | undefined,
  status: Omit<GroupStatus, "has" | "awaits" | "hands">
): GroupStatus => {
  const state = migration?.seen()?.state
  if (migration === undefined || state === undefined) return { ...status, has: [], awaits: [], hands: [] }
  return {
    ...status,
    has: state.config.holder.flatMap((_, n) => serves(state, migration.group, n + 1) ? [n + 1] : []),
    awaits: awaited(state, migration.group),
    hands: state.leaving.map(({ dest, shard }) => ({ shard, to: dest })),
    ...migration.progress(),
    sizes: Table.entries(state.shards).map(([shard, { kv }]) => ({
      shard,
      keys: kv.data.size,
      bytes: bytesOfShard(state, shard)
    })),
    refusal: migration.refusal()
  }
}

export const shardedStatus = Effect.fnUntraced(
  function*(
    { controller, groups, id, lost, shards: { catalogue, handovers }, verdict, waitingFor }: ShardedGroups["Service"]
  ): Effect.fn.Return<HostedStatus> {
    const own = yield* Effect.forEach(
      groups,
      ([g, replica]) => Effect.map(replica.status, (status) => [g, statusOf(handovers.get(g), status)] as const)
    )
    const waitsFor = yield* waitingFor
    const one = controller()
    return {
      id,
      groups: Object.fromEntries(own),
      config: catalogue.latest,
      ...waitsFor === undefined ? {} : { waitsFor, directory: verdict() },
      ...lost.size === 0 ? {} : { lost: [...lost.keys()], directories: Object.fromEntries(lost) },
      ...one === undefined ? {} : { controller: yield* one.status }
    }
  }
)

const replicasIn = (
  { controller, groups }: HostedStatus
): ReadonlyArray<readonly [GroupName, ReplicaStatus]> => [
  ...Object.entries(groups),
  ...controller === undefined ? [] : [[controllerName, controller] as const]
]

/**
 * Whether a replica that clients need has no leader. A group outside the shard configuration, such as one that has left
 * or is being added, serves nobody. Only a server that follows some leader can rely on its copy of that configuration.
 */
const lacksLeader = (status: HostedStatus): boolean => {
  const { config } = status
  const replicas = replicasIn(status)
  const isCurrent = config.num > 0 && replicas.some(([, { leader }]) => leader !== null)
  return replicas.some(([name, { leader }]) =>
    leader === null && (name === controllerName || !isCurrent || isNamed(config, Number(name)))
  )
}

export const shardedDiagnosis: Diagnosis<HostedStatus> = {
  problems: (status) => replicasIn(status).flatMap(([name, replica]) => replicaProblems(replica, name)),
  outage: (status) => {
    const { directories = {}, directory = Object.values(directories)[0], groups } = status
    if (directory !== undefined) return directoryProblem(directory)
    if (Object.values(groups).some(({ refusal }) => refusal !== undefined)) return error("a group refuses its shards")
    return lacksLeader(status) ? error("no leader of a group") : undefined
  }
}

const Positive = Schema.Int.check(Schema.makeFilter((n) => n >= 1 || "expected at least 1"))
/** Skips the check that the groups which receive shards are running, and have room. */
const force = Schema.optionalKey(Schema.Boolean)
const ConfigRequestSchema: Schema.Codec<Wish & { readonly force?: boolean }> = Schema.Union([
  Schema.Struct({ type: Schema.Literals(["join", "leave"]), groups: Schema.Array(Positive), force }),
  Schema.Struct({ type: Schema.Literal("move"), shard: Positive, group: Positive, force })
])

const codes: Readonly<Record<Outcome["type"], number>> = {
  done: 200,
  refused: 409,
  notLeader: 421,
  notDone: 503,
  unknown: 504
}
const responseOf = (outcome: Outcome) => HttpServerResponse.jsonUnsafe(outcome, { status: codes[outcome.type] })
const refused = (reason: string) => responseOf({ type: "refused", reason })

/** The routes of a sharded server. `addresses` come from the cluster file. */
export const shardedRoutes = (addresses: ClusterFile["addresses"]) =>
  Layer.unwrap(Effect.gen(function*() {
    const own = yield* ShardedGroups
    const { controller, groups, shards: { catalogue, objection, wishes } } = own
    const replicas = () => {
      const one = controller()
      return [
        ...[...groups].map(([g, replica]) => ({ name: String(g), replica })),
        ...one === undefined ? [] : [{ name: controllerName, replica: one }]
      ]
    }
    const metrics = yield* metricsOf<string>(() =>
      replicas().map(({ name, replica }) => ({
        status: replica.status as Measured<string>["status"],
        gauges: name === controllerName ? mapMachine.gauges : groupMachine(1, 1).gauges,
        attributes: { group: name }
      }))
    )

    const status = Effect.map(shardedStatus(own), (found) => ({ ...found, addresses: reportedAddresses(addresses) }))

    const latest = Effect.suspend(() =>
      wishes()?.latest ?? Effect.succeed<Outcome>({ type: "notLeader", leader: null })
    )
    const configuration = Effect.zipWith(HttpRouter.params, latest, ({ num }, outcome): Outcome => {
      if (outcome.type !== "done") return outcome
      const config = catalogue.at(Number(num))
      return config === undefined
        ? { type: "refused", reason: `there is no configuration ${num} (the latest is ${outcome.config.num})` }
        : { type: "done", config }
    })

    const changeConfig = Effect.gen(function*() {
      const request = yield* HttpServerRequest.HttpServerRequest
      const requests = wishes()
      if (requests === undefined) return responseOf({ type: "notLeader", leader: null })
      // A browser sends this content type for a web page only after a CORS preflight.
      if (request.headers["content-type"] !== "application/json") return refused("expected application/json")
      const { force: isForced, ...change } = yield* HttpServerRequest.schemaBodyJson(ConfigRequestSchema)
      if (isForced !== true) {
        const current = yield* requests.latest
        if (current.type !== "done") return responseOf(current)
        const obstacle = yield* objection(current.config, change)
        if (obstacle !== undefined) return responseOf(obstacle)
      }
      return responseOf(yield* requests.grant(change))
    }).pipe(Effect.catch(() => Effect.succeed(refused("not an admin request"))))

    /** A route of `MembersHttp.ts`, for one group. */
    const groupRoute = (action: "members" | "transfer") =>
      HttpRouter.add(
        "POST",
        `/groups/:name/${action}`,
        Effect.gen(function*() {
          const { name } = yield* HttpRouter.params
          const one = replicas().find((one) => one.name === name)
          if (one === undefined) return responseOf({ type: "notLeader", leader: null })
          return yield* answersOf(addresses, one.replica)[action]
        })
      )

    return Layer.mergeAll(
      groupRoute("members"),
      groupRoute("transfer"),
      healthRoutes(status, shardedDiagnosis),
      metricsRoute(metrics),
      HttpRouter.add(
        "POST",
        "/snapshot",
        Effect.map(
          Effect.suspend(() =>
            Effect.forEach(
              replicas(),
              ({ name, replica }) => Effect.map(replica.snapshot, (index) => [name, index] as const)
            )
          ),
          (found) => HttpServerResponse.jsonUnsafe({ groups: Object.fromEntries(found) })
        )
      ),
      HttpRouter.add("GET", "/config", Effect.map(latest, responseOf)),
      HttpRouter.add("GET", "/config/:num", Effect.map(configuration, responseOf)),
      HttpRouter.add("POST", "/wish", changeConfig)
    )
  }))
