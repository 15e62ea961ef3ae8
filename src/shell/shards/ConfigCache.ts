/**
 * A process's cache of shard configurations. They are immutable, so an entry never becomes stale. The controller's
 * servers read them from the controller's replicated store; all other servers fetch them from the controller's servers.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Schedule from "effect/Schedule"
import { valueOf } from "../../kv/Map.ts"
import type { KV } from "../../kv/Sessions.ts"
import type { ServerId } from "../../raft/Server.ts"
import { InitConfig } from "../../shards/Configs.ts"
import type { Config } from "../../shards/Configs.ts"
import { configIn } from "../../shards/Controller.ts"
import type { Applied } from "../replica/Replica.ts"
import { Mail } from "../Transport.ts"
import { encodeShardMessage } from "./ShardMessages.ts"
import type { ShardMessage } from "./ShardMessages.ts"

/** The time between two polls for new configurations. */
const pollIntervalMs = 100

/** The maximum number of configurations in one message. A server that lacks more polls again. */
const maxConfigsPerMessage = 64

export class ConfigCache {
  /** The configurations by number, from 0. */
  readonly #configs: Array<Config>
  #witnessed = 0

  constructor(shards: number) {
    this.#configs = [InitConfig(shards)]
  }

  get latest(): Config {
    return this.#configs.at(-1)!
  }

  /**
   * The highest configuration that a group or another process is known to have. A controller that lacks it has lost its
   * data.
   */
  get witnessed(): number {
    return this.#witnessed
  }

  witness(num: number): void {
    this.#witnessed = Math.max(this.#witnessed, num)
  }

  /** The configuration with this number; `undefined` if this process has not received it. */
  at(num: number): Config | undefined {
    return this.#configs[num]
  }

  learn(configs: ReadonlyArray<Config>): void {
    for (const config of configs) if (config.num === this.#configs.length) this.#configs.push(config)
  }

  /** The known configurations after `num`, up to the limit for one message. */
  after(num: number): ReadonlyArray<Config> {
    return this.#configs.slice(num + 1, num + 1 + maxConfigsPerMessage)
  }
}

const learnFrom = (cache: ConfigCache, { data }: KV): void => {
  for (;;) {
    const value = valueOf(data, String(cache.latest.num + 1))
    if (value === null) return
    cache.learn([configIn(value)])
  }
}

/**
 * Keeps the cache current: from the local controller replica while there is one, otherwise by polling the controller's
 * servers in turn.
 */
export const syncConfigs = (
  cache: ConfigCache,
  /**
   * Returns the controller's current servers, and the state of its local replica. The caller passes the servers'
   * replies to `hear`.
   */
  currentController: () => {
    readonly servers: ReadonlyArray<ServerId>
    readonly applied: Effect.Effect<Applied<KV>> | undefined
  }
): Effect.Effect<unknown, never, Mail> =>
  Effect.gen(function*() {
    const mail = yield* Mail
    let turn: number | undefined
    const poll = Effect.gen(function*() {
      const { applied, servers } = currentController()
      if (applied !== undefined) return learnFrom(cache, (yield* applied).state)
      turn ??= yield* Random.nextIntBetween(0, servers.length)
      const { latest: { num }, witnessed } = cache
      mail.post(servers[turn++ % servers.length]!, encodeShardMessage({ type: "configsAfter", num, witnessed }))
    })
    return yield* Effect.repeat(poll, Schedule.spaced(pollIntervalMs))
  })

/**
 * Replies to a configuration request, even if there is nothing new: the reply shows a server that shares no group with
 * this one that it is connected.
 */
export const hear = (
  cache: ConfigCache,
  message: Extract<ShardMessage, { readonly type: "configs" | "configsAfter" }>
): ShardMessage | undefined => {
  if (message.type === "configsAfter") {
    cache.witness(Math.max(message.num, message.witnessed))
    return { type: "configs", configs: cache.after(message.num) }
  }
  cache.learn(message.configs)
  return undefined
}
