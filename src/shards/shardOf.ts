/** The mapping from a key to its shard: the constant ShardOf of the specification. */
import type { Shard } from "./Configs.ts"
import { isReserved, placeOf } from "./LegacyLocks.ts"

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

const fnvOffsetBasis = 0x811c9dc5
const fnvStep = (hash: number, byte: number): number => Math.imul(hash ^ byte, 0x01000193)
const shardAt = (hash: number, shards: number): Shard => (hash >>> 0) % shards + 1

/** A lock is in the shard of its key. A record is in the shard that it names, or in shard 1 if no such shard exists. */
const shardOfReserved = (key: string, shards: number, of: (key: string) => Shard): Shard => {
  const location = placeOf(key)
  return typeof location === "string" ? of(location) : location >= 1 && location <= shards ? location : 1
}

/**
 * The part of a key that determines its shard when hash tags are enabled, as in Redis Cluster: the text between the
 * first `{` and the next `}`. `{user1}.name` and `{user1}.cart` therefore share a shard. A key without such a text is
 * used whole.
 */
export const tagOf = (key: string): string => {
  const from = key.indexOf("{") + 1
  const to = from === 0 ? -1 : key.indexOf("}", from)
  return to > from ? key.slice(from, to) : key
}

/** The shard of a key among `shards` shards, by the 32-bit FNV-1a hash of its UTF-8 bytes. */
export const shardOf = (key: string, shards: number, hashTags = false): Shard => {
  if (isReserved(key)) return shardOfReserved(key, shards, (location) => shardOf(location, shards, hashTags))
  let hash = fnvOffsetBasis
  for (const byte of bytesOf(hashTags ? tagOf(key) : key)) hash = fnvStep(hash, byte)
  return shardAt(hash, shards)
}

/** `shardOf` for a key in the servers' representation, with one character for each byte. */
export const shardOfBytes = (bytes: string, shards: number, hashTags = false): Shard => {
  if (isReserved(bytes)) return shardOfReserved(bytes, shards, (location) => shardOfBytes(location, shards, hashTags))
  const part = hashTags ? tagOf(bytes) : bytes
  let hash = fnvOffsetBasis
  for (let at = 0; at < part.length; at++) hash = fnvStep(hash, part.charCodeAt(at))
  return shardAt(hash, shards)
}
