// The fast path for events in EDN. It reads the fields of a map straight into an event, in any order. Keywords, short
// integers and strings, nil and vectors of these are read here; every other value is left to the general reader.
import type { Json } from "../../history/Texts.ts"
import { EdnForms, isWordByte } from "./edn.ts"
import type { Event } from "./events.ts"
import { withOtherEdnFields } from "./fields.ts"
import { BACKSLASH, COLON, isDigit, QUOTE, SPACE } from "./Format.ts"
import { END } from "./Forms.ts"

const byte = (character: string): number => character.charCodeAt(0)
const COMMA = byte(",")
const HASH = byte("#")
const OPEN_BRACE = byte("{")
const CLOSE_BRACE = byte("}")
const OPEN_BRACKET = byte("[")
const CLOSE_BRACKET = byte("]")
const [N, I, L] = [byte("n"), byte("i"), byte("l")]

/** Integers of so many digits are exact. */
const MAX_DIGITS = 15
/** Deeper vectors are left to the general reader, which limits their depth. */
const MAX_VECTOR_DEPTH = 8
const MAX_STRING = 8
const KEYWORD_SLOTS = 1 << 10

interface Keyword {
  readonly bytes: Uint8Array
  readonly text: string
}

/** V8 compares the names of properties, like literals, by their addresses. */
const interned = (text: string): string => Object.keys({ [text]: true })[0]!

export class EdnEventForms extends EdnForms {
  /** The latest keyword of each hash. */
  readonly #recent = Array.from<Keyword | undefined>({ length: KEYWORD_SLOTS })

  /** The event that comes next, if it is a map whose keys are keywords. Otherwise the position stays. */
  event(): Event | undefined {
    const { at, line } = this
    const event = this.#opensMap() ? this.#fields() : undefined
    this.depth = 0
    if (event !== undefined) return event
    this.at = at
    this.line = line
    return undefined
  }

  /** Goes into the map, which may have the tag of a record: `#jepsen.history.Op{`. */
  #opensMap(): boolean {
    const { bytes, end } = this
    this.depth = 1
    if (bytes[this.at] === HASH && this.at + 1 < end && isLetter(bytes[this.at + 1]!)) {
      while (this.at < end && isWordByte(bytes[this.at]!)) this.at++
      if (this.at < end && bytes[this.at] === SPACE) this.at++
      this.depth = 2
    }
    return bytes[this.at++] === OPEN_BRACE
  }

  #fields(): Event | undefined {
    let process, type, f, key, value, index, time, error, final: Json | undefined
    let others: Record<string, Json> | undefined
    for (let next = this.#skipSpace(); next !== CLOSE_BRACE; next = this.#skipSpace()) {
      const name = next === COLON ? this.#keyword() : undefined
      const form = name === undefined ? undefined : this.#value(this.#skipSpace())
      if (name === undefined || form === undefined) return undefined
      if (name === ":index") index = form
      else if (name === ":time") time = form
      else if (name === ":type") type = form
      else if (name === ":process") process = form
      else if (name === ":f") f = form
      else if (name === ":value") value = form
      else if (name === ":key") key = form
      else if (name === ":error") error = form
      else if (name === ":final?") final = form
      else (others ??= {})[name] = form
    }
    this.at++
    const event = { process, type, f, key, value, index, time, error, final }
    return others === undefined ? event : withOtherEdnFields(event, others)
  }

  /** As `next`, but faster for spaces and commas. */
  #skipSpace(): number {
    const { bytes, end } = this
    for (let at = this.at; at < end; at++) {
      const next = bytes[at]!
      if (next === SPACE || next === COMMA) continue
      this.at = at
      return next === COLON || isDigit(next) || next >= OPEN_BRACKET ? next : this.next()
    }
    return END
  }

  /** The form that begins with this byte; `undefined` where the general reader has to name a mistake, or to wait. */
  #value(first: number): Json | undefined {
    if (first === COLON) return this.#keyword()
    if (isDigit(first)) return this.#shortInteger() ?? this.form()
    if (first === OPEN_BRACKET && this.depth < MAX_VECTOR_DEPTH) return this.#vector()
    if (first === QUOTE) return this.#shortString() ?? this.form()
    if (first === N && this.#passesNil()) return null
    return first === END || first === CLOSE_BRACE ? undefined : this.form()
  }

  #vector(): ReadonlyArray<Json> | undefined {
    const forms: Array<Json> = []
    this.at++
    this.depth++
    for (let next = this.#skipSpace(); next !== CLOSE_BRACKET; next = this.#skipSpace()) {
      const form = this.#value(next)
      if (form === undefined) return undefined
      forms.push(form)
    }
    this.at++
    this.depth--
    return forms
  }

  #passesNil(): boolean {
    const { at, bytes } = this
    if (at + 3 >= this.end || bytes[at + 1] !== I || bytes[at + 2] !== L || isWordByte(bytes[at + 3]!)) return false
    this.at += 3
    return true
  }

  /** A short string of ASCII without escapes, such as a key: decoding takes longer than this. */
  #shortString(): string | undefined {
    const { at: start, bytes } = this
    const end = Math.min(this.end, start + MAX_STRING)
    let text = ""
    for (let at = start + 1; at < end && bytes[at]! >= SPACE && bytes[at]! < 0x80 && bytes[at] !== BACKSLASH; at++) {
      if (bytes[at] === QUOTE) {
        this.at = at + 1
        return text
      }
      text += String.fromCharCode(bytes[at]!)
    }
    return undefined
  }

  #shortInteger(): number | undefined {
    const { at: start, bytes, end } = this
    let at = start
    let integer = 0
    for (; at < end && isDigit(bytes[at]!); at++) integer = 10 * integer + (bytes[at]! - 0x30)
    if (at === end || at - start > MAX_DIGITS || isWordByte(bytes[at]!)) return undefined
    this.at = at
    return integer
  }

  #keyword(): string | undefined {
    const { at: start, bytes, end } = this
    let at = start + 1
    let hash = 0
    for (; at < end && isWordByte(bytes[at]!); at++) hash = (31 * hash + bytes[at]!) & (KEYWORD_SLOTS - 1)
    if (at === end) return undefined
    this.at = at
    const known = this.#recent[hash]
    if (known !== undefined && known.bytes.length === at - start) {
      let same = 1
      while (start + same < at && known.bytes[same] === bytes[start + same]) same++
      if (start + same === at) return known.text
    }
    const text = interned(this.text(start, at))
    this.#recent[hash] = { bytes: new Uint8Array(bytes.subarray(start, at)), text }
    return text
  }
}

const isLetter = (code: number): boolean => (code | 0x20) >= 0x61 && (code | 0x20) <= 0x7a
