/** An admin client that assigns shards to groups in a cluster of real processes, as `lockstep admin` does. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../src/raft/Server.ts"
import { InitConfig } from "../../../src/shards/Configs.ts"
import type { Config, Shard, Wish } from "../../../src/shards/Configs.ts"
import type { ShardedStatus } from "../../../src/shell/admin/ShardedHttp.ts"
import type { Outcome } from "../../../src/shell/shards/ControllerRequests.ts"
import { adminRequest } from "./adminRequest.ts"

/** Milliseconds for a look at a server, for what goes through the controller's log, and between two attempts. */
const lookTime = 1_000
const wishTime = 5_000
const pause = 20

export class ShardAdmin {
  /** HOST:PORT of each server. */
  readonly #http: ReadonlyMap<ServerId, string>
  /** The latest configuration, unless somebody else makes some. */
  config: Config

  constructor(http: ReadonlyMap<ServerId, string>, shards: Shard) {
    this.#http = http
    this.config = InitConfig(shards)
  }

  /** What the servers say that answer. */
  readonly statuses: Effect.Effect<ReadonlyArray<ShardedStatus>> = Effect.suspend(() =>
    Effect.map(
      Effect.forEach(this.#http.keys(), (id) => this.#ask<ShardedStatus>(id, "/status", lookTime), {
        concurrency: "unbounded"
      }),
      (all) => all.flatMap((status) => status ?? [])
    )
  )

  /** Makes it so, and tells the configuration that follows. Asks until somebody answers. */
  change(wish: Wish): Effect.Effect<Config> {
    const attempt = (isOver: boolean): Effect.Effect<Config> =>
      Effect.gen({ self: this }, function*() {
        for (const id of this.#http.keys()) {
          const outcome = yield* this.#ask<Outcome>(
            id,
            isOver ? "/config" : "/wish",
            wishTime,
            isOver ? undefined : { ...wish, force: true }
          )
          if (outcome?.type === "done") return this.config = outcome.config
          // An earlier attempt, of which nobody told, has made it so.
          if (outcome?.type === "refused") return yield* attempt(true)
        }
        yield* Effect.sleep(pause)
        return yield* attempt(isOver)
      })
    return attempt(false)
  }

  /** Waits until all shards are where they are to be. */
  readonly settled: Effect.Effect<void> = Effect.suspend(() => this.settles(pause))

  /** The same, with so many milliseconds between two looks: each takes some of the servers' time. */
  settles(every: number): Effect.Effect<void> {
    return Effect.flatMap(
      this.statuses,
      (statuses) =>
        statuses.length === this.#http.size && statuses.every((status) => isSettled(status, this.config))
          ? Effect.void
          : Effect.andThen(Effect.sleep(every), this.settles(every))
    )
  }

  #ask<A>(id: ServerId, path: string, patience: number, body?: unknown): Effect.Effect<A | undefined> {
    return adminRequest(this.#http.get(id)!, path, patience, body)
  }
}

/** Whether all groups of a server have reached this configuration, and nothing is under way. */
export const isSettled = ({ groups }: ShardedStatus, { num }: Config): boolean =>
  Object.values(groups).every(({ awaits, config, hands }) => config >= num && awaits.length === 0 && hands.length === 0)
