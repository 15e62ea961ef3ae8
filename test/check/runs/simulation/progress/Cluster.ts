/** A simulated cluster of whole servers that no fault disturbs, and connections to a chosen server. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { connect } from "../../../../../src/client/RespConnection.ts"
import type { ServerId } from "../../../../../src/raft/Server.ts"
import { shardOf } from "../../../../../src/shards/shardOf.ts"
import { servedSettings } from "../../../../../src/shell/ClusterFile.ts"
import type { RespValue } from "../../../../../src/wire/Resp.ts"
import { serverIds } from "../../../../../check/models/scenarios/cluster/Cluster.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { configurationOf } from "../../../../../check/runs/simulation/replicas/Run.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { reconfigure } from "../../../../../check/runs/simulation/system/Operator.ts"
import type { Words } from "../../../../../check/runs/simulation/system/Model.ts"
import { addressOf, limits, usualMemory } from "../../../../../check/runs/simulation/system/Server.ts"
import { Process } from "../../../../../check/runs/simulation/system/Sockets.ts"
import { SystemWorld } from "../../../../../check/runs/simulation/system/SystemWorld.ts"

const shards = 4

/** The frames of the simulation are small. */
const settings = { ...servedSettings, maxBatchBytes: limits.value }

/** Three servers; or four, with two groups of three, so that two servers lack one of the groups. */
export const clusterOf = (isSharded: boolean, seed: number, count: (what: string) => void): SystemWorld => {
  const ids = serverIds(isSharded ? 4 : 3)
  const groups = new Map([[1, ids.slice(0, 3)], [2, ids.slice(1)]])
  return new SystemWorld({
    sharing: isSharded ? { shards, groups, controller: ids.slice(0, 3) } : undefined,
    configuration: configurationOf({ servers: ids.length, maxRaftStateBytes: 2 ** 24, settings }),
    pieceSize: 4000,
    memory: usualMemory,
    choices: new Choices([]),
    chance: new Chance(seed),
    count
  })
}

/** Waits until every shard is served. */
export const untilServing = Effect.fnUntraced(function*(world: SystemWorld) {
  if (world.sharing !== undefined) yield* reconfigure(world, () => ({ type: "join", groups: [1, 2] }), 10_000)
  yield* world.until(() =>
    world.served.size === world.shards && [...world.logs.keys()].every((log) => world.leaderOf(log) !== undefined)
  )
  yield* Effect.sleep(200)
})

/** Moves one shard after the other to the other group, until it is interrupted. */
export const migrateSteadily = Effect.fnUntraced(function*(world: SystemWorld) {
  for (let shard = 1;; shard = shard % shards + 1) {
    const group = 3 - world.served.get(shard)!.group
    yield* reconfigure(world, () => ({ type: "move", shard, group }))
    yield* world.until(() => world.served.get(shard)?.group === group && world.served.size === shards)
    world.happens("migrations")
    yield* Effect.sleep(300)
  }
})

/** A key of this shard. The history check judges the keys of a family together. */
export const keyOf = (shard: number, family = 1): string =>
  [..."abcdefghijklmnopqrstuvwxyz"].map((letter) => `k${family}${letter}`).find((key) =>
    shardOf(key, shards) === shard
  )!

/** The keys that all clients compete for, each in a shard of its own. */
export const [a, b, c] = [keyOf(1), keyOf(3), keyOf(4)]

/** Runs a client's program in a process of this name. */
export const inProcess = <A, E>(name: string, program: Effect.Effect<A, E, Scope.Scope>): Effect.Effect<A> =>
  Effect.orDie(
    Effect.provideService(Effect.scoped(program), Process, {
      address: name,
      isAlive: () => true,
      run: (callback) => callback()
    })
  )

/** Sends commands in one pipeline, and returns the reply to the last one. */
export type Send = (...pipeline: ReadonlyArray<Words>) => Effect.Effect<RespValue>

export const connectTo = (server: ServerId): Effect.Effect<Send, never, Scope.Scope> =>
  Effect.map(
    Effect.orDie(connect({ ...addressOf(server), connectTimeout: 1000 })),
    (connection): Send => (...pipeline) =>
      Effect.suspend(() => {
        for (const words of pipeline.slice(0, -1)) connection.send(words, () => {})
        return Effect.orDie(connection.command(pipeline.at(-1)!))
      })
  )
