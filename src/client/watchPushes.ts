/**
 * The pushes of LOCKSTEP.WATCH, as a server writes them and a client reads them (docs/reference/formats.md).
 *
 * The client library keeps a second connection to a server for its watches. It closes that connection after a malformed
 * push, or after 3 to 4 seconds without a byte. At most 256 of its watches wait for their first push at a time.
 */
import { chunkBytes } from "../wire/Pushes.ts"
import { bulk, encode, integer, push } from "../wire/Resp.ts"
import type { Bytes, Protocol, RespValue } from "../wire/Resp.ts"
import type { KeyChange, ViewPart } from "./WatchEvents.ts"

/** `error`: why the watch has ended, in the words of an error reply. */
export type WatchPush =
  | { readonly id: number; readonly part: ViewPart }
  | { readonly id: number; readonly error: Bytes }

// In place of a value. Unlike a null, an integer has the same bytes in RESP2 and RESP3.
const deleted = 0
const expired = 1

const itemsOf = ([key, value, hasExpired]: KeyChange): ReadonlyArray<RespValue> => [
  bulk(key),
  value === null ? integer(hasExpired === true ? expired : deleted) : bulk(value)
]

/** A long value is a chunk of its own, so that it is never copied as a whole. */
const chunksOf = (changes: ReadonlyArray<KeyChange>): ReadonlyArray<Bytes> => {
  const chunks: Array<Bytes> = []
  let texts = [`*${2 * changes.length}\r\n`]
  for (const item of changes.flatMap(itemsOf)) {
    if (item.type === "bulk" && item.value.length >= chunkBytes) {
      chunks.push([...texts, `$${item.value.length}\r\n`].join(""), item.value)
      texts = ["\r\n"]
    } else texts.push(encode(item, 2))
  }
  return [...chunks, texts.join("")]
}

/** Watchers share parts, so the changes of each are encoded once. */
const encodedChanges = new WeakMap<ViewPart, ReadonlyArray<Bytes>>()

export const encodePart = (
  id: number,
  part: ViewPart,
  protocol: Protocol
): readonly [header: Bytes, changes: ReadonlyArray<Bytes>] => {
  let changes = encodedChanges.get(part)
  if (changes === undefined) encodedChanges.set(part, changes = chunksOf(part.changes))
  const kind = part.isLast ? "view" : "part"
  return [`${protocol === 3 ? ">" : "*"}4\r\n$4\r\n${kind}\r\n:${id}\r\n:${part.epoch}\r\n`, changes]
}

export const encodeEnd = (id: number, error: Bytes, protocol: Protocol): Bytes =>
  encode(push([bulk("end"), integer(id), bulk(error)]), protocol)

const decodeChanges = (items: ReadonlyArray<RespValue>): ReadonlyArray<KeyChange> | undefined => {
  const changes: Array<KeyChange> = []
  for (let at = 0; at < items.length; at += 2) {
    const [key, value] = [items[at]!, items[at + 1]]
    if (key.type !== "bulk") return undefined
    if (value?.type === "bulk") changes.push([key.value, value.value])
    else if (value?.type === "integer" && value.value === deleted) changes.push([key.value, null])
    else if (value?.type === "integer" && value.value === expired) changes.push([key.value, null, true])
    else return undefined
  }
  return changes
}

/** `undefined`: the push is malformed. Further items are ignored, so that a later version can add some. */
export const decodePush = ([kind, id, third, fourth]: ReadonlyArray<RespValue>): WatchPush | undefined => {
  if (kind?.type !== "bulk" || id?.type !== "integer") return undefined
  if (kind.value === "end") return third?.type === "bulk" ? { id: id.value, error: third.value } : undefined
  const isLast = kind.value === "view"
  if ((!isLast && kind.value !== "part") || third?.type !== "integer" || fourth?.type !== "array") return undefined
  const changes = decodeChanges(fourth.items)
  return changes && { id: id.value, part: { changes, isLast, epoch: third.value } }
}
