// Passes over the fields of a transaction's event in EDN that its verdict does not depend on, such as `:node "n1"`.
import { isWordByte } from "../linearizability/files/formats/edn.ts"
import { isIgnoredInEdn } from "../linearizability/files/formats/fields.ts"
import { BACKSLASH, COLON, LINE_FEED, QUOTE, SPACE, startsWith } from "../linearizability/files/formats/Format.ts"

const [HASH, OPEN_BRACKET, CLOSE_BRACKET] = Buffer.from("#[]")
const NIL = Buffer.from("nil")
/** Events with more names than these, or with deeper vectors, are left to the general reader. */
const MAX_NAMES = 16
const MAX_DEPTH = 8

interface Name {
  readonly bytes: Uint8Array
  readonly text: string
  readonly isIgnored: boolean
}

export class OtherFields {
  /** The names for the note on ignored fields, since `clear`. */
  ignored: Array<string> | undefined
  readonly #names: Array<Name> = []

  clear(): void {
    this.ignored = undefined
  }

  /** Returns where the field at `start` ends, if it may be passed over and has a simple value on the same line. */
  pass(bytes: Uint8Array, start: number): number | undefined {
    if (bytes[start] !== COLON) return undefined
    const nameEnd = endOfWord(bytes, start)
    const name = this.#nameOf(bytes, start, nameEnd)
    if (name === undefined || !(name.isIgnored || name.text === ":error") || bytes[nameEnd] !== SPACE) return undefined
    const end = endOfValue(bytes, nameEnd + 1)
    if (end === undefined || !name.isIgnored) return end
    // The general reader knows what nil and repeated names mean for the note.
    if (startsWith(bytes, nameEnd + 1, NIL) || this.ignored?.includes(name.text) === true) return undefined
    this.ignored ??= []
    this.ignored.push(name.text)
    return end
  }

  #nameOf(bytes: Uint8Array, start: number, end: number): Name | undefined {
    for (const name of this.#names) {
      if (name.bytes.length === end - start && startsWith(bytes, start, name.bytes)) return name
    }
    // The block may end within the name.
    if (this.#names.length === MAX_NAMES || end === bytes.length) return undefined
    const own = Buffer.from(bytes.subarray(start, end))
    const name = { bytes: own, text: own.toString(), isIgnored: isIgnoredInEdn(own.toString()) }
    this.#names.push(name)
    return name
  }
}

const endOfWord = (bytes: Uint8Array, start: number): number => {
  let at = start
  while (at < bytes.length && isWordByte(bytes[at]!)) at++
  return at
}

const endOfString = (bytes: Uint8Array, start: number): number | undefined => {
  for (let at = start + 1; at < bytes.length && bytes[at] !== BACKSLASH && bytes[at] !== LINE_FEED; at++) {
    if (bytes[at] === QUOTE) return at + 1
  }
  return undefined
}

/** The end of a word, of a string without escapes, or of a vector of such values. */
const endOfValue = (bytes: Uint8Array, start: number, depth = 0): number | undefined => {
  const first = bytes[start]
  if (first === QUOTE) return endOfString(bytes, start)
  if (first !== OPEN_BRACKET) {
    const end = endOfWord(bytes, start)
    return end === start || first === HASH || first === BACKSLASH ? undefined : end
  }
  let at: number | undefined = depth < MAX_DEPTH ? start + 1 : undefined
  while (at !== undefined && bytes[at] !== CLOSE_BRACKET) {
    at = bytes[at] === SPACE ? at + 1 : endOfValue(bytes, at, depth + 1)
  }
  return at === undefined ? undefined : at + 1
}
