/**
 * The encoding of control messages as a frame body: packed, with the header `{"mail": [length, …]}`. The first byte
 * distinguishes such a frame from parcels, whose header is a list.
 */
import { pack, unpack } from "../Packed.ts"

export const encodeControlFrame = (texts: ReadonlyArray<string>): Buffer =>
  pack({ mail: texts.map(({ length }) => length) }, texts)

export const isControlFrame = (body: Buffer): boolean => body[0] === 0x7b

/** Decodes the control messages of a frame. A string is the reason why the frame is malformed. */
export const decodeControlFrame = (body: Buffer): ReadonlyArray<string> | string => {
  const found = unpack(body)
  if (typeof found === "string") return found
  const lengths = (found.head as { readonly mail?: unknown } | null)?.mail
  if (!Array.isArray(lengths) || lengths.length === 0) return "malformed frame: no control messages"
  const texts: Array<string> = []
  for (const length of lengths as ReadonlyArray<unknown>) {
    const text = typeof length === "number" && Number.isSafeInteger(length) && length >= 0
      ? found.text(length)
      : undefined
    if (text === undefined)
      return `malformed frame: control message ${texts.length + 1} of ${lengths.length} is missing`
    texts.push(text)
  }
  return found.done ? texts : "malformed frame: extra bytes after the control messages"
}
