/** `lockstep admin`: what the servers of a running cluster say of themselves, and what they can be told. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { grouped } from "../../check/tools/pages/text.ts"
import type { GroupId, Shard, Wish } from "../../src/shards/Configs.ts"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { meant } from "../../src/shell/admin/MembershipPlan.ts"
import { clusterFlag } from "../common/clusterFlag.ts"
import { alone } from "../admin/aloneCommand.ts"
import { backup } from "../admin/backupCommand.ts"
import { badInput, violated } from "../common/Ending.ts"
import { findPlaces, findServers, findShardedServers } from "../admin/discovery.ts"
import { askAll, defaultReplyTimeoutMs, ReplyTimeout } from "../admin/adminHttp.ts"
import type { Asked } from "../admin/adminHttp.ts"
import { snapshotReply } from "../admin/adminReplies.ts"
import type { Snapshots } from "../admin/adminReplies.ts"
import { json, result } from "../common/results.ts"
import { configText, emptyControllerText, isControllerEmpty, lookAtShards, sharedStatusOf } from "../admin/shardedStatus.ts"
import { keyDetails, keyText, shardDetails, shardsText } from "../admin/shardDetails.ts"
import { statusOf } from "../admin/status.ts"
import type { Shown } from "../admin/status.ts"
import { configOf, wishFor } from "../admin/controllerRequests.ts"
import { add, promote, remove, replace, transfer } from "../admin/memberCommands.ts"
import type { Ending } from "../common/Ending.ts"

const cluster = clusterFlag("cluster file with the servers' HTTP addresses")

interface Details {
  readonly shards: boolean
  readonly key: ReadonlyArray<string>
}

/** What the servers say, and what to make of that. `details` has the JSON fields of `--shards` and `--key`. */
const look = Effect.fnUntraced(function*(
  { addresses, sharing }: ClusterFile,
  wanted: Details
): Effect.fn.Return<Shown & { readonly servers: ReadonlyArray<Asked<unknown>>; readonly details?: object }, Ending> {
  if (sharing === undefined) return yield* Effect.map(findServers(addresses), (found) => ({ servers: found.servers, ...statusOf(found) }))
  const servers = yield* lookAtShards(addresses)
  const { text, works } = sharedStatusOf(servers, sharing)
  const shards = shardDetails(servers, sharing)
  const keys = wanted.key.map((key) => keyDetails(key, shards, sharing))
  const parts = [text, wanted.shards ? shardsText(shards) : "", keys.map(keyText).join("\n")]
  const details = { ...wanted.shards && { shards }, ...keys.length > 0 && { keys } }
  return { servers, works, details, text: parts.filter((part) => part !== "").join("\n\n") }
})

const shards = Flag.Boolean("shards").pipe(
  Flag.withDescription("also list each shard with its group, keys and bytes"),
  Flag.withDefault(false)
)

const key = Flag.String("key").pipe(
  Flag.withDescription("also show the shard and the group of this key; repeatable"),
  Flag.between(0, Infinity)
)

const timeout = Flag.Finite("timeout").pipe(
  Flag.withDescription(`seconds after which a server counts as unreachable (default ${defaultReplyTimeoutMs / 1000})`),
  Flag.withDefault(defaultReplyTimeoutMs / 1000)
)
const maxTimeout = 86_400

const status = Command.make("status", { cluster, json, timeout, shards, key }, (flags) =>
  Effect.gen(function*() {
    if (flags.timeout <= 0 || flags.timeout > maxTimeout) {
      return yield* badInput(`--timeout ${flags.timeout}: expected more than 0, and at most ${maxTimeout}`)
    }
    const file = yield* readClusterFile(flags.cluster)
    for (const warning of file.warnings ?? []) console.error(`warning: ${flags.cluster}: ${warning}`)
    if (file.sharing === undefined && (flags.shards || flags.key.length > 0)) return yield* badInput(`${flags.cluster}: the cluster is not sharded`)
    const { details, servers, text, works } = yield* Effect.provideService(
      look(file, flags),
      ReplyTimeout,
      Math.ceil(1000 * flags.timeout)
    )
    const replies = servers.map((one) => "answer" in one ? { id: one.id, answer: one.answer } : one)
    yield* result(flags.json, { servers: replies, works, ...details }, text)
    if (!works) return yield* violated
  })).pipe(
    Command.withDescription("Show the status of all servers; exit code 1 if the cluster or a shard is unavailable")
  )

const id = Flag.String("id").pipe(
  Flag.withDescription("server that takes a snapshot; repeatable (default: all)"),
  Flag.between(0, Infinity)
)

/** A server answers when its snapshot is on the disk, and gigabytes take minutes. Milliseconds. */
const snapshotPatience = 5 * 60_000

const snapshotsText = (id: string, found: Snapshots): string =>
  "snapshotError" in found
    ? `${id}: the snapshot failed: ${found.snapshotError}`
    : "index" in found
    ? `${id}: the snapshot covers the log up to ${grouped(found.index)}`
    : `${id}: the snapshots cover the logs up to ${Object.entries(found.groups).map(([name, index]) => `${grouped(index)} (${name})`).join(", ")}`

const snapshot = Command.make("snapshot", { cluster, id, json }, (flags) =>
  Effect.gen(function*() {
    const { addresses, sharing } = yield* readClusterFile(flags.cluster)
    const places = yield* findPlaces(addresses, sharing !== undefined)
    const meantBy = (name: string) => meant(name, [...places.keys()])
    const unknown = flags.id.find((name) => meantBy(name).length === 0)
    if (unknown !== undefined) return yield* badInput(`${flags.cluster}: no server ${unknown} (there are ${[...places.keys()].join(", ")})`)
    const wanted = new Map([...places].filter(([one]) => flags.id.length === 0 || flags.id.some((name) => meantBy(name).includes(one))))
    const question = { method: "POST", path: "/snapshot", patience: snapshotPatience } as const
    const servers = yield* askAll(wanted, question, snapshotReply)
    const lines = servers.map((one) => "answer" in one ? snapshotsText(one.id, one.answer) : `${one.id}: unreachable: ${one.unreachable}`)
    yield* result(flags.json, { servers }, lines.join("\n"))
    if (servers.some((one) => "unreachable" in one || "snapshotError" in one.answer)) return yield* violated
  })).pipe(Command.withDescription("Take a snapshot now (log compaction); exit code 1 if a server is unreachable"))

/** The file of a cluster whose groups share the keys out, with these groups. */
const sharedFile = Effect.fnUntraced(function*(file: string, groups: ReadonlyArray<GroupId> = [], shard: Shard = 1) {
  const { addresses, sharing } = yield* readClusterFile(file)
  if (sharing === undefined) return yield* badInput(`${file}: the cluster is not sharded`)
  const unknown = groups.find((g) => !sharing.groups.has(g))
  if (unknown !== undefined) return yield* badInput(`${file}: no group ${unknown} (there are ${[...sharing.groups.keys()].join(", ")})`)
  if (shard < 1 || shard > sharing.shards) return yield* badInput(`${file}: no shard ${shard} (there are 1 to ${sharing.shards})`)
  return addresses
})

/** Makes the next configuration, and shows it. */
const change = Effect.fnUntraced(function*(flags: { readonly cluster: string; readonly json: boolean; readonly force: boolean }, wish: Wish) {
  const addresses = yield* wish.type === "move" ? sharedFile(flags.cluster, [wish.group], wish.shard) : sharedFile(flags.cluster, wish.groups)
  // An empty controller would assign empty shards. One look can mislead while another command makes the first change.
  const looksEmpty = Effect.map(findShardedServers(addresses), isControllerEmpty)
  if ((yield* looksEmpty) && (yield* looksEmpty)) return yield* badInput(emptyControllerText)
  const config = yield* wishFor(addresses, wish, flags.force)
  yield* result(flags.json, config, configText(config))
})

const force = Flag.Boolean("force").pipe(
  Flag.withDescription("make the change even if a group that receives shards is down, or may lack the room"),
  Flag.withDefault(false)
)

const groups = Argument.Int("group").pipe(
  Argument.withDescription("group number from the cluster file"),
  Argument.variadic({ min: 1 })
)

const join = Command.make("join", { cluster, json, force, groups }, ({ groups, ...flags }) => change(flags, { type: "join", groups }))
  .pipe(Command.withDescription("Add groups to a sharded cluster and rebalance the shards"))

const leave = Command.make("leave", { cluster, json, force, groups }, ({ groups, ...flags }) => change(flags, { type: "leave", groups }))
  .pipe(Command.withDescription("Remove groups from a sharded cluster and migrate their shards to the other groups"))

const shard = Argument.Int("shard").pipe(Argument.withDescription("shard number, starting at 1"))
const group = Argument.Int("group").pipe(Argument.withDescription("number of the destination group"))

const move = Command.make("move", { cluster, json, force, shard, group }, ({ group, shard, ...flags }) => change(flags, { type: "move", shard, group }))
  .pipe(Command.withDescription("Migrate a shard to a group; the next join or leave may move the shard again"))

const num = Argument.Int("number").pipe(
  Argument.withDescription("configuration number (default: the latest)"),
  Argument.optional
)

const config = Command.make("config", { cluster, json, num }, ({ num, ...flags }) =>
  Effect.gen(function*() {
    const found = yield* configOf(yield* sharedFile(flags.cluster), Option.getOrUndefined(num))
    yield* result(flags.json, found, configText(found))
  })).pipe(Command.withDescription("Show the assignment of shards to groups"))

export const admin = Command.make("admin").pipe(Command.withSubcommands([status, snapshot, backup, add, promote, remove, replace, alone, transfer, join, leave, move, config]))
