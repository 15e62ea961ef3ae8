/**
 * The size of a reply, and its encoding in parts. A long reply never becomes one string, which would copy all its
 * values.
 */
import { encode } from "./Resp.ts"
import type { Bytes, Protocol, RespValue } from "./Resp.ts"

/** The total length of the byte strings in a reply. */
export const replyBytes = (value: RespValue): number => {
  if (value.type === "bulk") return value.value.length
  if (!("items" in value)) return 0
  let bytes = 0
  for (const item of value.items) bytes += replyBytes(item)
  return bytes
}

/** The longest part of a value. A part shares the memory of its value, and a socket copies only the part. */
export const sliceBytes = 65_536

/** The same bytes as those of `encode`, with each item, and each slice of a long value, as a part of its own. */
export function* replyParts(value: RespValue, protocol: Protocol): Generator<Bytes, undefined> {
  if ("items" in value) {
    if (value.type !== "sequence")
      yield `${value.type === "push" && protocol === 3 ? ">" : "*"}${value.items.length}\r\n`
    for (const item of value.items) yield* replyParts(item, protocol)
  } else if (value.type === "bulk" && value.value.length > sliceBytes) {
    yield `$${value.value.length}\r\n`
    for (let at = 0; at < value.value.length; at += sliceBytes) yield value.value.slice(at, at + sliceBytes)
    yield "\r\n"
  } else yield encode(value, protocol)
}
