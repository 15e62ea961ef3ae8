/**
 * The size of a reply, and its encoding in parts. A long reply never becomes one string, which would copy all its
 * values.
 */
import { encode } from "./Resp.ts"
import type { Bytes, Protocol, RespValue } from "./Resp.ts"

/** The total length of the byte strings in a reply. */
export const replyBytes = (value: RespValue): number => {
  if (value.type === "bulk") return value.value.length
  if (value.type !== "array") return 0
  let bytes = 0
  for (const item of value.items) bytes += replyBytes(item)
  return bytes
}

/** The same bytes as those of `encode`, with each item of an array as a part of its own. */
export function* replyParts(value: RespValue, protocol: Protocol): Generator<Bytes, undefined> {
  if (value.type !== "array") {
    yield encode(value, protocol)
    return
  }
  yield `*${value.items.length}\r\n`
  for (const item of value.items) yield* replyParts(item, protocol)
}
