/** A client that names the sharding of its cluster, and a function that reads the sharding. */
import { Effect } from "effect"
import { layer, Servers } from "lockstep/clerk"
import type { RemoteOptions } from "lockstep/clerk"

const options: RemoteOptions = {
  servers: new Map([["s1", { host: "127.0.0.1", port: 7401 }]]),
  sharding: { shards: 10, hashTags: true }
}

export const shards: Effect.Effect<number | undefined> = Effect.provide(
  Effect.gen(function*() {
    return (yield* Servers).sharding?.()?.shards
  }),
  layer(options)
)
