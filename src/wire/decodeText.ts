/** Decodes a text file: UTF-8, or UTF-16 as some Windows programs write it, with or without a byte-order mark. */
export const decodeText = (bytes: Uint8Array): string => {
  const [a, b] = bytes
  const encoding = (a === 0xff && b === 0xfe) || (a !== 0 && b === 0)
    ? "utf-16le"
    : (a === 0xfe && b === 0xff) || (a === 0 && b !== undefined)
    ? "utf-16be"
    : "utf-8"
  return new TextDecoder(encoding).decode(bytes)
}
