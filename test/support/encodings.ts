const littleEndian = (text: string): Buffer => Buffer.from(text, "utf16le")

/** The four forms of UTF-16, each with its name and its encoder. */
export const utf16Forms: ReadonlyArray<readonly [string, (text: string) => Buffer]> = [
  ["UTF-16LE", littleEndian],
  ["UTF-16BE", (text) => littleEndian(text).swap16()],
  ["UTF-16LE with a byte-order mark", (text) => littleEndian(`\uFEFF${text}`)],
  ["UTF-16BE with a byte-order mark", (text) => littleEndian(`\uFEFF${text}`).swap16()]
]
