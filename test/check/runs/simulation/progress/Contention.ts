/**
 * Safety under contention: clients compete for three keys without a pause, so that commands take the bounded paths
 * (the leader's queue, reservations, reads after an entry, listings past intents). The history must be linearizable.
 */
import * as Effect from "effect/Effect"
import { shardOf } from "../../../../../src/shards/shardOf.ts"
import type { Violation } from "../../../../../check/runs/fuzz/Run.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { ExpiryDelays } from "../../../../../check/runs/simulation/system/ExpiryDelays.ts"
import { History } from "../../../../../check/runs/simulation/system/History.ts"
import { judgeHistory } from "../../../../../check/runs/simulation/system/HistoryCheck.ts"
import type { Words } from "../../../../../check/runs/simulation/system/Model.ts"
import { Monitor } from "../../../../../check/runs/simulation/system/Monitor.ts"
import { RedisClient } from "../../../../../check/runs/simulation/system/RedisClient.ts"
import { a, b, c, clusterOf, inProcess, keyOf, migrateSteadily, untilServing } from "./Cluster.ts"

export interface ContentionPlan {
  readonly isSharded: boolean
  readonly seed: number
  readonly forMs: number
  /** Whether shards migrate meanwhile, which loses queues and reservations. */
  readonly migrates?: boolean
}

export interface ContentionRun {
  readonly violation: Violation | undefined
  readonly counts: Readonly<Record<string, number>>
}

const limitMs = 300_000

/** The commands of a request. `value` makes a value that no other request writes. */
type Role = (key: string, other: string, value: () => string) => ReadonlyArray<ReadonlyArray<Words>>

/** One client for each role, which picks one of its requests each time. */
const roles: ReadonlyArray<Role> = [
  (key, other, value) => [[["MSET", a, value(), b, value(), c, value()]], [["MSET", key, value(), other, value()]]],
  (key, other, value) => [[["MSET", key, value(), other, value()]], [["DEL", key], ["DEL", other]]],
  (key, _, value) => [[["SET", key, value()]], [["SET", key, value(), "PX", "3"]], [["DEL", key]]],
  (key, other, value) => [[["APPEND", key, value()]], [["GET", key], ["APPEND", other, value()]]],
  (key, other) => [[["MGET", a, b, c]], [["GET", key]], [["PTTL", key], ["GET", other]]],
  (key, other) => [[["MGET", key, other]], [["PTTL", key]]]
]

export const runContention = ({ forMs, isSharded, migrates = false, seed }: ContentionPlan): ContentionRun => {
  const counts: Record<string, number> = {}
  const world = clusterOf(isSharded, seed, (what) => void (counts[what] = (counts[what] ?? 0) + 1))
  const [history, chance] = [new History(world), new Chance(seed, 1)]
  const delays = new ExpiryDelays(0, (key) => shardOf(key, world.shards))
  let values = 0

  const client = (number: number, request: (redis: RedisClient) => Effect.Effect<unknown>): Effect.Effect<void> =>
    inProcess(
      `c${number}`,
      Effect.gen(function*() {
        const redis = yield* RedisClient.connect(world, history, number, world.ids[(number + seed) % world.ids.length]!)
        for (const end = world.now + forMs; world.now < end;) yield* request(redis)
      })
    )
  const play = (role: Role) => (redis: RedisClient): Effect.Effect<unknown> => {
    const [key, other] = chance.shuffled([a, b, c]) as [string, string, string]
    return redis.perform({ commands: chance.pick(role(key, other, () => `v${++values}`)) })
  }
  // The listing follows the reply at once, while the transaction's intent may still be there.
  const own = [keyOf(1, 2), keyOf(2, 2)]
  const list = (redis: RedisClient): Effect.Effect<unknown> =>
    Effect.forEach(
      [own.map((key) => ["SET", key, `v${++values}`]), own.map((key) => ["DEL", key])],
      (commands) => Effect.andThen(redis.perform({ commands }), redis.listKeys([a, b, c, ...own]))
    )

  const stopped = world.run(
    Effect.gen(function*() {
      yield* untilServing(world)
      yield* Effect.forkChild(new Monitor(world, delays).run)
      if (migrates) yield* Effect.forkChild(migrateSteadily(world))
      yield* Effect.forEach([...roles.map(play), list], (request, n) => client(n + 1, request), {
        concurrency: "unbounded"
      })
    }),
    limitMs
  )
  const violation = stopped ?? judgeHistory(history.operations, { drift: 0, deadline: delays.deadline })
  return { violation: violation && { property: violation.property, detail: violation.detail }, counts }
}
