/** A `ServedCluster` with four shards in two groups, and Redis connections to it. */
import * as Effect from "effect/Effect"
import { once } from "node:events"
import * as net from "node:net"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { ShardAdmin } from "../../../../check/runs/nemesis/ShardAdmin.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { type Ask, askBy } from "../resp/redis/Redis.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"

export const shards = 4

const all = ["s1", "s2", "s3"]

/** Fields of the cluster file. No command times out on a busy machine. */
export const layout = { shards, hashTags: true, groups: { 1: all, 2: all }, commandTimeout: 600_000 } as const

/** Changes the assignment of shards, and waits for its migrations. */
export const changeShards = async (
  { ids, ports }: ServedCluster,
  change: Parameters<ShardAdmin["change"]>[0]
): Promise<void> => {
  const administrator = new ShardAdmin(new Map(ids.map((id) => [id, ports[id]!.http])), shards)
  await Effect.runPromise(Effect.andThen(administrator.change(change), administrator.settled))
}

/** Gives shards 1 and 2 to group 1, and the others to group 2. */
export const joinGroups = (cluster: ServedCluster): Promise<void> =>
  changeShards(cluster, { type: "join", groups: [1, 2] })

/** Connects to a server's client port as soon as the server is up. */
export const dial = async (cluster: ServedCluster, id: string): Promise<net.Socket> => {
  const [host, port] = cluster.ports[id]!.clients.split(":")
  let socket: net.Socket
  await until(`${id} to accept a client`, () => {
    socket = net.connect({ host, port: Number(port), noDelay: true }).on("error", () => {})
    return once(socket, "connect").then(() => true, () => false)
  })
  return socket!
}

/** A connection that ends with its server. */
export const redisAt = async (cluster: ServedCluster, id: string): Promise<Ask> => askBy(await dial(cluster, id))

/** The values in a reply to GET or MGET, none of which has a line break. Throws on an error reply. */
export const valuesIn = (reply: string): ReadonlyArray<string | null> => {
  if (reply.startsWith("-")) throw new Error(reply)
  return [...reply.matchAll(/\$(?:-1|\d+\r\n(.*))\r\n/g)].map(([, value]) => value ?? null)
}

/** The shards that are converted to intents: only those have a version. Reading it converts nothing. */
export const convertedShards = async (cluster: ServedCluster): Promise<ReadonlyArray<number>> => {
  const connections = await Promise.all(all.map((id) => redisAt(cluster, id)))
  const converted: Array<number> = []
  for (let shard = 1; shard <= shards; shard++) {
    const read = ["LOCKSTEP.READ", "version", keyInShard(shard, shards, "probe")]
    await until(`the version of shard ${shard}`, async () => {
      const replies = await Promise.all(connections.map((ask) => ask(read)))
      const reply = replies.find((one) => one.startsWith("$"))
      if (reply !== undefined && valuesIn(reply)[0] !== null) converted.push(shard)
      return reply !== undefined
    })
  }
  return converted
}
