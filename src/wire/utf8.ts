/** Decodes the text of files. Only UTF-8 is accepted, because replacing bad bytes would make different texts equal. */

export const notUtf8 = "not UTF-8: save it as UTF-8"

const decoder = new TextDecoder("utf-8", { fatal: true })

/** UTF-16 without a byte-order mark can be valid UTF-8, in which every other byte is zero. */
const beginsAsUtf16 = (bytes: Uint8Array): boolean => (bytes[0] === 0) !== (bytes[1] === 0)

const unlessInvalid = (decode: () => string): string | undefined => {
  try {
    return decode()
  } catch (error) {
    if (error instanceof TypeError) return undefined
    throw error
  }
}

/** The text without its byte-order mark; `undefined` if it is not UTF-8. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined =>
  beginsAsUtf16(bytes) ? undefined : unlessInvalid(() => decoder.decode(bytes))

/** The text of a line that a crash may have cut off inside a character; `undefined` if an earlier byte is invalid. */
export const decodeTornLine = (bytes: Uint8Array): string | undefined =>
  unlessInvalid(() => new TextDecoder("utf-8", { fatal: true }).decode(bytes, { stream: true }))

export class NotUtf8 extends Error {
  /** The file, with its first line that is not UTF-8. */
  readonly place: string

  constructor(place: string) {
    super(`${place}: ${notUtf8}`)
    this.place = place
  }
}

/** The text of a whole file. Throws `NotUtf8`. */
export const decodeFile = (file: string, bytes: Buffer): string => {
  const text = decodeUtf8(bytes)
  if (text !== undefined) return text
  const lines = bytes.toString("latin1").split("\n")
  const index = lines.findIndex((line) => decodeUtf8(Buffer.from(line, "latin1")) === undefined)
  throw new NotUtf8(`${file}:${Math.max(index, 0) + 1}`)
}
