/**
 * A server's client connection to its own cluster: requests to itself stay in the process, all others use the network.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Front } from "../../client/Frontend.ts"
import { bytewise } from "../../client/RemoteServers.ts"
import type { RemoteOptions } from "../../client/RemoteServers.ts"
import type { ServerId } from "../../raft/Server.ts"
import { shardOfBytes } from "../../shards/shardOf.ts"
import { patiently, Servers } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Directory } from "../resp/Command.ts"

export interface LocalRoutingOptions extends RemoteOptions {
  /** The client address of each server, according to this server's log. */
  readonly directory?: Directory
}

export const layerLocalRouting = ({ directory = new Map(), ...options }: LocalRoutingOptions) =>
  Layer.effect(Servers, Effect.gen(function*() {
    const front = yield* Front
    const { known, servers: others } = yield* bytewise(options)
    const { hashTags, shards } = front
    /**
     * The local server refers to peers by their ids. This function translates them to the names that the client uses.
     */
    const translated = <R>(answer: Answer<R>): Answer<R> => {
      if (answer.type !== "notLeader" && answer.type !== "elsewhere") return answer
      if (directory.size > 0) known.learn(directory.index ?? 0, [...directory])
      const named = (id: ServerId | null) => id === null || id === front.id ? id : known.named([id, directory.get(id)])
      return answer.type === "elsewhere" ? { type: "elsewhere", server: named(answer.server) } : { ...answer, leader: named(answer.leader) }
    }
    return Servers.of({
      ...shards === undefined ? {} : { shardOf: (key) => shardOfBytes(key, shards, hashTags) },
      ids: others.ids,
      ask: (server, request, patience, shard) =>
        server === front.id ? Effect.map(front.ask(request, patience, shard), translated) : others.ask(server, request, patience, shard),
      ...front.transact === undefined ? {} : {
        transact: (server, request, patience, shard) =>
          server === front.id
            ? Effect.map(front.transact!(request, patience, shard), translated)
            : others.transact!(server, request, patience, shard)
      },
      look: (server, keys, mode, patience) => {
        if (server !== front.id) return others.look!(server, keys, mode, patience)
        const shard = shards === undefined ? undefined : shardOfBytes(keys[0]!, shards, hashTags)
        return front.look === undefined
          ? Effect.succeed({ type: "refused", reason: "reads only by its log" })
          : Effect.map(patiently(front.look(keys, mode, shard), patience), translated)
      }
    })
  }))
