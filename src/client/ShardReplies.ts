/** A client's record of when each shard last showed that its group has a leader. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { readModeOf } from "./ReadMode.ts"
import type { Shard } from "../shards/Configs.ts"
import { partName } from "../shards/KeyListing.ts"
import { now } from "../wire/Timer.ts"
import type { Answer, Servers } from "./Servers.ts"

/** A key of the shard that is never stored or locked. A read of it succeeds if the shard's group has a quorum. */
export const probeKey = (shard: Shard): string => partName(shard, 0, 0)

/** Whether the answer comes from the shard's state, rather than from a server that redirects or refuses. */
export const isFromShard = (answer: Answer<unknown>): boolean =>
  answer.type === "replied" || (answer.type === "busy" && answer.locked === true)

/** Wraps one attempt at a shard. `endsTransaction`: it is a request of two-phase commit after `decide`. */
export type Interceptor = <R>(
  shard: Shard,
  attempt: Effect.Effect<Answer<R>>,
  endsTransaction: boolean
) => Effect.Effect<Answer<R>>

const endingTypes: ReadonlySet<string> = new Set(["settle", "commit", "abort", "forget"])

/** The same servers, with an interceptor for each attempt that needs a shard's quorum. A stale read needs none. */
export const intercepted = (servers: Servers["Service"], intercept: Interceptor): Servers["Service"] => {
  const { look, transact } = servers
  const at = <R>(shard: Shard | undefined, attempt: Effect.Effect<Answer<R>>): Effect.Effect<Answer<R>> =>
    shard === undefined ? attempt : intercept(shard, attempt, false)
  return {
    ...servers,
    get ids() {
      return servers.ids
    },
    ask: (server, request, timeoutMs, shard) =>
      at(shard, Effect.suspend(() => servers.ask(server, request, timeoutMs, shard))),
    ...look && {
      look: (server, keys, mode, timeoutMs) =>
        at(
          readModeOf(mode) === "stale" ? undefined : servers.shardOf?.(keys[0]!),
          Effect.suspend(() => look(server, keys, mode, timeoutMs))
        )
    },
    ...transact && {
      transact: (server, request, timeoutMs, shard) =>
        intercept(
          shard,
          Effect.suspend(() => transact(server, request, timeoutMs, shard)),
          endingTypes.has(request.type)
        )
    }
  }
}

export class ShardReplies {
  readonly #clock: Clock.Clock
  readonly #repliedAt = new Map<Shard, number>()

  constructor(clock: Clock.Clock) {
    this.#clock = clock
  }

  /** The time of the shard's latest reply, on the clock of Timer.ts. */
  readonly repliedAt = (shard: Shard): number => this.#repliedAt.get(shard) ?? -Infinity

  readonly record: Interceptor = (shard, attempt) =>
    Effect.map(attempt, (answer) => {
      if (isFromShard(answer)) this.#repliedAt.set(shard, now(this.#clock))
      return answer
    })
}
