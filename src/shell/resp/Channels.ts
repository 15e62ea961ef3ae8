/** The channels of keyspace notifications: the keys that a channel or pattern covers, and its messages for a change. */
import type { Front } from "../../client/Frontend.ts"
import type { KeyChange } from "../../client/WatchEvents.ts"
import type { Shard } from "../../shards/Configs.ts"
import { shardOfBytes, tagOf } from "../../shards/shardOf.ts"
import { bulk, type Bytes, push, type RespValue } from "../../wire/Resp.ts"
import { watchLimits } from "../watch/watchLimits.ts"
import { fits, literalPrefix, mayBeginWith } from "./glob.ts"

export type Kind = "channel" | "pattern"

export interface Subscription {
  readonly kind: Kind
  readonly name: Bytes
}

/** The keys of one shard, or of the unsharded store, that begin with `prefix`. */
export interface KeyRange {
  readonly prefix: Bytes
  readonly shard: Shard | undefined
}

export const keyspace = "__keyspace@0__:"
export const keyevent = "__keyevent@0__:"
const { prefixBytes } = watchLimits()
/** No key is ever evicted, so that channel is silent, as in a Redis with `noeviction`. */
const eventChannels = ["set", "del", "expired", "evicted"].map((event) => keyevent + event)

const matches = ({ kind, name }: Subscription, channel: Bytes): boolean =>
  kind === "channel" ? name === channel : fits(name)(channel)

/** Whether the subscription matches a channel of this server. */
export const isNotified = (subscription: Subscription): boolean => {
  const { kind, name } = subscription
  return (kind === "channel" ? name.startsWith(keyspace) : mayBeginWith(name, keyspace))
    || eventChannels.some((channel) => matches(subscription, channel))
}

/** The ranges that contain every key whose change can match the subscription. */
export const rangesOf = (
  { kind, name }: Subscription,
  { hashTags = false, shards }: Pick<Front["Service"], "hashTags" | "shards">
): ReadonlyArray<KeyRange> => {
  const literal = kind === "channel" ? name : literalPrefix(name)
  const namesKeys = literal.startsWith(keyspace)
  const known = namesKeys ? literal.slice(keyspace.length) : ""
  const prefix = known.slice(0, prefixBytes)
  if (shards === undefined) return [{ prefix, shard: undefined }]
  const hasOneShard = namesKeys && (kind === "channel" || (hashTags && tagOf(known) !== known))
  return hasOneShard
    ? [{ prefix, shard: shardOfBytes(known, shards, hashTags) }]
    : Array.from({ length: shards }, (_, n) => ({ prefix, shard: n + 1 }))
}

/** The messages of a change. As in Redis, those of the key's channel precede those of the event's channel. */
export function* messagesOf(
  [key, value, expired]: KeyChange,
  subscriptions: ReadonlySet<Subscription>
): Generator<RespValue> {
  const event = value !== null ? "set" : expired === true ? "expired" : "del"
  for (const [channel, payload] of [[keyspace + key, event], [keyevent + event, key]] as const) {
    for (const subscription of subscriptions) {
      if (!matches(subscription, channel)) continue
      const head = subscription.kind === "channel" ? ["message"] : ["pmessage", subscription.name]
      yield push([...head, channel, payload].map(bulk))
    }
  }
}
