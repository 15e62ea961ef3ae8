// Converts text to UTF-8 block by block, because Windows programs often save UTF-16.
import { LINE_FEED } from "./formats/Format.ts"

/** The encoding of a text that begins with these bytes: with a byte-order mark, or, since histories begin with ASCII, without. */
const isUtf16 = ([a, b]: Uint8Array): "utf-16le" | "utf-16be" | undefined => {
  if (b === undefined) return undefined
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0)) return "utf-16le"
  return (a === 0xfe && b === 0xff) || a === 0 ? "utf-16be" : undefined
}

/** The same text in UTF-8. Line endings that are a lone carriage return are normalized. */
export async function* asUtf8(
  blocks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>
): AsyncGenerator<Uint8Array, void, undefined> {
  let isOld: boolean | undefined
  for await (const block of decoded(blocks)) {
    isOld ??= block.length === 0 ? undefined : hasOldLines(block)
    yield isOld === true ? block.map((byte) => (byte === CARRIAGE_RETURN ? LINE_FEED : byte)) : block
  }
}

const CARRIAGE_RETURN = 0x0d

/** Is there a carriage return before the end, and no line feed? */
const hasOldLines = (block: Uint8Array): boolean => {
  const at = block.indexOf(CARRIAGE_RETURN)
  return at >= 0 && at < block.length - 1 && !block.includes(LINE_FEED)
}

async function* decoded(
  blocks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>
): AsyncGenerator<Uint8Array, void, undefined> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  let first: Uint8Array | undefined = new Uint8Array()
  for await (let block of blocks) {
    if (first !== undefined) {
      // Two bytes tell.
      block = first.length === 0 ? block : Buffer.concat([first, block])
      first = block.length < 2 ? block : undefined
      if (first !== undefined) continue
      const encoding = isUtf16(block)
      if (encoding !== undefined) decoder = new TextDecoder(encoding)
    }
    yield decoder === undefined ? block : Buffer.from(decoder.decode(block, { stream: true }))
  }
  if (first !== undefined && first.length > 0) yield first
  if (decoder !== undefined) yield Buffer.from(decoder.decode())
}
