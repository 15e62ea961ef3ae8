/** The mapping from a key to its shard: the constant ShardOf of the specification. */
import type { Shard } from "./Configs.ts"
import { isReserved, placeOf } from "./Transactions.ts"

/** The UTF-8 bytes of a text; half a surrogate pair becomes U+FFFD, as in every encoder. */
function* bytesOf(text: string): Generator<number> {
  for (const character of text.toWellFormed()) {
    const code = character.codePointAt(0)!
    if (code < 0x80) yield code
    else if (code < 0x800) yield* [0xc0 | code >> 6, 0x80 | code & 0x3f]
    else if (code < 0x10000) yield* [0xe0 | code >> 12, 0x80 | code >> 6 & 0x3f, 0x80 | code & 0x3f]
    else yield* [0xf0 | code >> 18, 0x80 | code >> 12 & 0x3f, 0x80 | code >> 6 & 0x3f, 0x80 | code & 0x3f]
  }
}

const first = 0x811c9dc5
const next = (hash: number, byte: number): number => Math.imul(hash ^ byte, 0x01000193)
const shardAt = (hash: number, shards: number): Shard => (hash >>> 0) % shards + 1

/** Locks are where their keys are, and a record is in the shard that it names; in the first one if there is no such shard. */
const beside = (key: string, shards: number, of: (key: string) => Shard): Shard => {
  const place = placeOf(key)
  return typeof place === "string" ? of(place) : place >= 1 && place <= shards ? place : 1
}

/**
 * What of a key says its shard where there are hash tags, as in Redis Cluster: what is between its first `{` and the next `}`, so that
 * `{user1}.name` and `{user1}.cart` are together. If there is nothing, all of it.
 */
export const tagOf = (key: string): string => {
  const from = key.indexOf("{") + 1
  const to = from === 0 ? -1 : key.indexOf("}", from)
  return to > from ? key.slice(from, to) : key
}

/** The shard of a key, of so many: by FNV-1a of its UTF-8 bytes in 32 bits. */
export const shardOf = (key: string, shards: number, hashTags = false): Shard => {
  if (isReserved(key)) return beside(key, shards, (place) => shardOf(place, shards, hashTags))
  let hash = first
  for (const byte of bytesOf(hashTags ? tagOf(key) : key)) hash = next(hash, byte)
  return shardAt(hash, shards)
}

/** The same of a key as servers have it: its bytes, each as a character. */
export const shardOfBytes = (bytes: string, shards: number, hashTags = false): Shard => {
  if (isReserved(bytes)) return beside(bytes, shards, (place) => shardOfBytes(place, shards, hashTags))
  const part = hashTags ? tagOf(bytes) : bytes
  let hash = first
  for (let at = 0; at < part.length; at++) hash = next(hash, part.charCodeAt(at))
  return shardAt(hash, shards)
}
