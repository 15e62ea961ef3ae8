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

/** Milliseconds. */
const interval = 100

/** In one letter; who lacks more asks again. */
const together = 64

export class ConfigCache {
  /** From number 0 on. */
  readonly #configs: Array<Config>
  #witnessed = 0

  constructor(shards: number) {
    this.#configs = [InitConfig(shards)]
  }

  get latest(): Config {
    return this.#configs.at(-1)!
  }

  /** The highest configuration that a group or another process is known to have. A controller that lacks it has lost its data. */
  get witnessed(): number {
    return this.#witnessed
  }

  witness(num: number): void {
    this.#witnessed = Math.max(this.#witnessed, num)
  }

  /** `undefined`: nobody has told this process of it. */
  at(num: number): Config | undefined {
    return this.#configs[num]
  }

  learn(configs: ReadonlyArray<Config>): void {
    for (const config of configs) if (config.num === this.#configs.length) this.#configs.push(config)
  }

  /** Some of those that follow this one, if any are known. */
  after(num: number): ReadonlyArray<Config> {
    return this.#configs.slice(num + 1, num + 1 + together)
  }
}

const learnFrom = (catalogue: ConfigCache, { data }: KV): void => {
  for (;;) {
    const value = valueOf(data, String(catalogue.latest.num + 1))
    if (value === null) return
    catalogue.learn([configIn(value)])
  }
}

/**
 * Keeps the cache current: from the local controller replica while there is one, otherwise by polling the controller's
 * servers in turn.
 */
export const syncConfigs = (
  catalogue: ConfigCache,
  /** Those of the controller at this moment, and its replica here. What the servers answer is to be told to `hear`. */
  now: () => { readonly servers: ReadonlyArray<ServerId>; readonly applied: Effect.Effect<Applied<KV>> | undefined }
): Effect.Effect<unknown, never, Mail> =>
  Effect.gen(function*() {
    const mail = yield* Mail
    let turn: number | undefined
    const look = Effect.gen(function*() {
      const { applied, servers } = now()
      if (applied !== undefined) return learnFrom(catalogue, (yield* applied).state)
      turn ??= yield* Random.nextIntBetween(0, servers.length)
      const { latest: { num }, witnessed } = catalogue
      yield* mail.send(servers[turn++ % servers.length]!, encodeShardMessage({ type: "configsAfter", num, witnessed }))
    })
    return yield* Effect.repeat(look, Schedule.spaced(interval))
  })

/**
 * Replies to a configuration request, even if there is nothing new: the reply shows a server that shares no group with
 * this one that it is connected.
 */
export const hear = (catalogue: ConfigCache, word: Extract<ShardMessage, { readonly type: "configs" | "configsAfter" }>): ShardMessage | undefined => {
  if (word.type === "configsAfter") {
    catalogue.witness(Math.max(word.num, word.witnessed ?? 0))
    return { type: "configs", configs: catalogue.after(word.num) }
  }
  catalogue.learn(word.configs)
  return undefined
}
