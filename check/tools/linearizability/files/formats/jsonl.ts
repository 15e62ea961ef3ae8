// Lockstep's own format: JSON lines. Either one operation per line (one history), or one history per line (a bundle).
//
// Lines as programs write them are read straight from their bytes: no string and no object is made of them. Whatever is
// unusual about a line (nested values, a mistake) is left to strict.ts, which knows all of JSON.
import { APPLIED, FAILED, HistoryWriter, UNKNOWN } from "../../history/History.ts"
import { Texts } from "../../history/Texts.ts"
import { viewOf } from "../../history/viewOf.ts"
import { BACKSLASH, COLON, endOfLine, isDigit, LINE_FEED, QUOTE, SPACE, startsWith, TAB } from "./Format.ts"
import type { FormatReader, Reading } from "./Format.ts"
import { Omissions } from "./Omissions.ts"
import type { StrictLines } from "./strict.ts"
import { endOfEscape, numberOfEscaped } from "./escapes.ts"
import { exactInteger, Times } from "./exact.ts"

const ZERO = 0x30
const MINUS = 0x2d
const PLUS = 0x2b
const POINT = 0x2e
const COMMA = 0x2c
const OPEN_BRACE = 0x7b
const CLOSE_BRACE = 0x7d
const OPEN_BRACKET = 0x5b
const CLOSE_BRACKET = 0x5d
const CARRIAGE_RETURN = 0x0d

const fields = ["client", "op", "key", "value", "call", "return", "output", "applied", "stale", "final", "firstClient", "note"] as const
const [CLIENT, OP, KEY, VALUE, CALL, RETURN, OUTPUT, APPLIES, STALE, FINAL, FIRST_CLIENT, NOTE] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11] as const
const quoted = fields.map((name) => Buffer.from(`"${name}"`))
const lengths = Int32Array.from(quoted, (name) => name.length)
const firstWords = Int32Array.from(quoted, (name) => name.readInt32LE(0))
const lastWords = Int32Array.from(quoted, (name) => name.readInt32LE(name.length - 4))
/** A line without one of these is for strict.ts. */
const REQUIRED = (1 << OP) | (1 << CALL)

const [NULL, TRUE, FALSE] = ["null", "true", "false"].map((word) => Buffer.from(word)) as [Buffer, Buffer, Buffer]

/** What the reading of a line returns when the line is for strict.ts. */
const UNUSUAL = -1

/** Whether the value that `endOfValue` passed last is its own canonical text: it has no escape and no space. */
let isCanonical = true

export class JsonlReader implements FormatReader {
  line = 1
  missing: (() => Promise<void>) | undefined
  readonly #reading: Reading
  readonly #writer = new HistoryWriter()
  readonly #times = new Times()
  readonly #omissions = new Omissions()
  readonly #opNumbers: Names
  readonly #keyNumbers: Names
  readonly #clientNumbers: Names
  #strict: StrictLines | undefined

  constructor(reading: Reading) {
    this.#reading = reading
    this.#opNumbers = new Names((name) => this.#writer.op(String(name)))
    this.#keyNumbers = new Names((name) => this.#writer.key(name))
    this.#clientNumbers = new Names((name) => this.#writer.client(name))
  }

  get operations(): number {
    return this.#writer.length
  }

  read(bytes: Uint8Array, end: number): number {
    const afterLastLine = bytes.lastIndexOf(LINE_FEED, end - 1) + 1
    let at = 0
    while (at < afterLastLine) {
      let next = this.#operation(bytes, at)
      if (next === UNUSUAL) {
        next = endOfLine(bytes, at, end) + 1
        const text = Buffer.from(bytes.buffer, bytes.byteOffset + at, next - 1 - at).toString()
        if (text.trim() !== "") {
          if (this.#strict === undefined) {
            this.missing = () => this.#loadStrict()
            return at
          }
          this.#strict.line(text, this.line)
        }
      }
      at = next
      this.line++
    }
    return at
  }

  async #loadStrict() {
    const { StrictLines } = await import("./strict.ts")
    this.#strict = new StrictLines(this.#reading, this.#writer, this.#times, this.#omissions)
    this.missing = undefined
  }

  end() {
    if (this.#strict?.isBundle !== true) this.#reading.emit(this.#omissions.resolve(this.#writer.end(), this.#reading.file))
  }

  /** Reads the operation in the line at `at` and returns the start of the next line, or UNUSUAL. */
  #operation(bytes: Uint8Array, at: number): number {
    if (this.#strict?.isBundle === true) return UNUSUAL
    let seen = 0
    let clientAt = 0
    let clientEnd = 0
    let opAt = 0
    let opEnd = 0
    let keyAt = 0
    let keyEnd = 0
    let value = 0
    let output = 0
    let callAt = 0
    let callEnd = 0
    let returnAt = 0
    let returnEnd = 0
    let noteAt = 0
    let noteEnd = 0
    let applied = NULL
    let isStale = false
    let isFinal = false
    let i = afterSpace(bytes, at)
    if (bytes[i++] !== OPEN_BRACE) return UNUSUAL
    for (;;) {
      i = afterSpace(bytes, i)
      const field = fieldAt(bytes, i)
      if (field === UNUSUAL) return UNUSUAL
      // Of a field that is there twice the last counts, as in all of JavaScript.
      seen |= 1 << field
      i = afterSpace(bytes, i + lengths[field]!)
      if (bytes[i++] !== COLON) return UNUSUAL
      i = afterSpace(bytes, i)
      let end: number
      switch (field) {
        case CLIENT:
          end = endOfName(bytes, i)
          clientAt = i
          clientEnd = end
          break
        case OP:
          end = endOfString(bytes, i)
          if (end === i + 2) return UNUSUAL
          opAt = i
          opEnd = end
          break
        case KEY:
          end = endOfName(bytes, i)
          keyAt = i
          keyEnd = end
          break
        case VALUE:
          end = endOfValue(bytes, i)
          if (end === UNUSUAL) return UNUSUAL
          value = this.#text(bytes, i, end)
          break
        case OUTPUT:
          end = endOfValue(bytes, i)
          if (end === UNUSUAL) return UNUSUAL
          output = this.#text(bytes, i, end)
          break
        case CALL:
          end = endOfInteger(bytes, i)
          callAt = i
          callEnd = end
          break
        case RETURN:
          end = startsWith(bytes, i, NULL) ? i + NULL.length : endOfInteger(bytes, i)
          returnAt = i
          returnEnd = end
          break
        case NOTE:
          end = endOfAny(bytes, i, 0)
          noteAt = i
          noteEnd = end
          break
        case FIRST_CLIENT:
          end = startsWith(bytes, i, NULL) ? i + NULL.length : UNUSUAL
          break
        default: {
          const flag = bytes[i] === TRUE[0] ? TRUE : bytes[i] === FALSE[0] ? FALSE : NULL
          end = startsWith(bytes, i, flag) ? i + flag.length : UNUSUAL
          if (field === APPLIES) applied = flag
          else if (field === STALE) isStale = flag === TRUE
          else isFinal = flag === TRUE
        }
      }
      if (end === UNUSUAL) return UNUSUAL
      i = afterSpace(bytes, end)
      const next = bytes[i++]
      if (next === CLOSE_BRACE) break
      if (next !== COMMA) return UNUSUAL
    }
    if ((seen & REQUIRED) !== REQUIRED) return UNUSUAL
    const hasReturn = (seen & (1 << RETURN)) !== 0
    if (!hasReturn && (seen & (1 << OUTPUT)) !== 0) return UNUSUAL
    i = afterSpace(bytes, i)
    if (bytes[i] === CARRIAGE_RETURN) i++
    if (bytes[i] !== LINE_FEED) return UNUSUAL
    const hasClient = isSet(bytes, clientAt)
    if (hasClient && bytes[clientAt] === QUOTE && clientEnd === clientAt + 2) return UNUSUAL
    const call = this.#time(bytes, callAt, callEnd)
    const known = hasReturn && bytes[returnAt] !== NULL[0] ? this.#time(bytes, returnAt, returnEnd) : undefined
    if (Number.isNaN(call) || (known !== undefined && !(known >= call))) return UNUSUAL
    // Names are only taken from here on, so that a line that is left to strict.ts leaves none behind.
    const op = this.#opNumbers.of(bytes, opAt, opEnd)
    const client = hasClient ? this.#client(bytes, clientAt, clientEnd) : 0
    const hasKey = isSet(bytes, keyAt)
    const key = !hasKey ? this.#writer.key("") : this.#keyNumbers.of(bytes, keyAt, keyEnd)
    const returned = applied === FALSE ? FAILED : known ?? (applied === TRUE ? APPLIED : UNKNOWN)
    const row = this.#writer.addRow(client, op, key, value, call, returned, output, this.line)
    if (isStale) this.#writer.markStale(row)
    if (isFinal) this.#writer.markFinal(row)
    if (isSet(bytes, noteAt)) this.#writer.notes.add(row, bytes, noteAt, noteEnd)
    if (!hasClient) this.#omissions.add("client", row)
    if (!hasKey) this.#omissions.add("key", row)
    if ((seen & (1 << VALUE)) === 0) this.#omissions.add("value", row)
    if ((seen & (1 << OUTPUT)) === 0) this.#omissions.add("output", row)
    return i + 1
  }

  #client(bytes: Uint8Array, start: number, end: number): number {
    const isSmall = bytes[start] !== QUOTE && end - start <= 9
    return isSmall ? smallInteger(bytes, start, end) : this.#clientNumbers.of(bytes, start, end)
  }

  /** The number of a value; null, the most frequent one, is 0. */
  #text(bytes: Uint8Array, start: number, end: number): number {
    if (bytes[start] === NULL[0]) return 0
    return isCanonical ? this.#writer.texts.ofBytes(bytes, start, end) : numberOfEscaped(this.#writer.texts, bytes, start, end)
  }

  #time(bytes: Uint8Array, start: number, end: number): number {
    const isNegative = bytes[start] === MINUS
    return this.#times.ofDigits(bytes, isNegative ? start + 1 : start, end, isNegative)
  }
}

/** Names, by the bytes of the JSON string or integer that each is. */
class Names {
  readonly #texts = new Texts()
  readonly #numbers: Array<number | undefined> = []
  readonly #numberOf: (name: string | number) => number

  constructor(numberOf: (name: string | number) => number) {
    this.#numberOf = numberOf
  }

  of(bytes: Uint8Array, start: number, end: number): number {
    const id = this.#texts.ofBytes(bytes, start, end)
    return (this.#numbers[id] ??= this.#numberOf(bytes[start] === QUOTE ? this.#texts.json(id) as string : exactInteger(this.#texts.text(id))))
  }
}

/** Whether a field has a value other than null. `at` is 0 for a field that the line lacks. */
const isSet = (bytes: Uint8Array, at: number): boolean => at !== 0 && bytes[at] !== NULL[0]

const afterSpace = (bytes: Uint8Array, at: number): number => {
  if (bytes[at]! > SPACE) return at
  while (bytes[at] === SPACE || bytes[at] === TAB) at++
  return at
}

const fieldAt = (bytes: Uint8Array, at: number): number => {
  let field: number
  switch (bytes[at + 1]) {
    case 0x63: // c
      field = bytes[at + 2] === 0x6c ? CLIENT : CALL
      break
    case 0x6f: // o
      field = bytes[at + 2] === 0x70 ? OP : OUTPUT
      break
    case 0x6b: // k
      field = KEY
      break
    case 0x76: // v
      field = VALUE
      break
    case 0x72: // r
      field = RETURN
      break
    case 0x73: // s
      field = STALE
      break
    case 0x6e: // n
      field = NOTE
      break
    case 0x66: // f
      field = bytes[at + 3] === 0x6e ? FINAL : FIRST_CLIENT
      break
    default:
      field = APPLIES
  }
  // The first and the last four bytes cover a quoted name of up to eight bytes.
  const end = at + lengths[field]!
  if (end > bytes.length) return UNUSUAL
  const view = viewOf(bytes)
  const isName = view.getInt32(at, true) === firstWords[field] && view.getInt32(end - 4, true) === lastWords[field]
  return isName && (end - at <= 8 || startsWith(bytes, at, quoted[field]!)) ? field : UNUSUAL
}

// The rest finds the end of what begins at `at`: UNUSUAL unless it is written as `canonical` would, but for
// escapes and spaces.

/** An integer other than -0. What follows it is seen by the caller. */
const endOfInteger = (bytes: Uint8Array, at: number): number => {
  const first = bytes[at] === MINUS ? at + 1 : at
  let i = first
  while (isDigit(bytes[i]!)) i++
  return i === first || (bytes[first] === ZERO && (i > first + 1 || first > at)) ? UNUSUAL : i
}

const smallInteger = (bytes: Uint8Array, start: number, end: number): number => {
  const isNegative = bytes[start] === MINUS
  let n = 0
  for (let i = isNegative ? start + 1 : start; i < end; i++) n = 10 * n + (bytes[i]! - ZERO)
  return isNegative ? -n : n
}

/** Is none of four bytes a quote, a backslash or a control character? Subtracting sets the top bit of such a byte. */
const isPlain = (word: number): boolean => {
  const borrows = ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101) | (word - 0x20202020)
  return (borrows & ~word & 0x80808080) === 0
}

/** A string; its quotes belong to it. */
const endOfString = (bytes: Uint8Array, at: number): number => {
  if (bytes[at] !== QUOTE) return UNUSUAL
  const view = viewOf(bytes)
  const last = bytes.length - 4
  let i = at + 1
  while (i <= last && isPlain(view.getInt32(i, true))) i += 4
  for (;; i++) {
    const byte = bytes[i]!
    if (byte === QUOTE) return i + 1
    if (byte < SPACE) return UNUSUAL
    if (byte === BACKSLASH) {
      const end = endOfEscape(bytes, i)
      if (end === undefined) return UNUSUAL
      isCanonical = false
      i = end - 1
    }
  }
}

/** A string, an integer that is exact, null, true or false. */
const endOfScalar = (bytes: Uint8Array, at: number): number => {
  switch (bytes[at]) {
    case QUOTE:
      return endOfString(bytes, at)
    case 0x6e: // n
      return startsWith(bytes, at, NULL) ? at + NULL.length : UNUSUAL
    case 0x74: // t
      return startsWith(bytes, at, TRUE) ? at + TRUE.length : UNUSUAL
    case 0x66: // f
      return startsWith(bytes, at, FALSE) ? at + FALSE.length : UNUSUAL
    default: {
      const end = endOfInteger(bytes, at)
      return end - at > 15 ? UNUSUAL : end
    }
  }
}

/** A string, an integer of any size, or null. */
const endOfName = (bytes: Uint8Array, at: number): number =>
  bytes[at] === QUOTE || bytes[at] === NULL[0] ? endOfScalar(bytes, at) : endOfInteger(bytes, at)

/** A scalar, or an array of scalars with at most one space after each comma. */
const endOfValue = (bytes: Uint8Array, at: number): number => {
  isCanonical = true
  if (bytes[at] !== OPEN_BRACKET) return endOfScalar(bytes, at)
  if (bytes[at + 1] === CLOSE_BRACKET) return at + 2
  for (let i = at + 1;; i++) {
    i = endOfScalar(bytes, i)
    if (i === UNUSUAL) return UNUSUAL
    if (bytes[i] === CLOSE_BRACKET) return i + 1
    if (bytes[i] !== COMMA) return UNUSUAL
    if (bytes[i + 1] === SPACE) {
      isCanonical = false
      i++
    }
  }
}

/** A note that is nested more deeply is for strict.ts. */
const DEEPEST = 64

/** Any JSON, however it is written. */
const endOfAny = (bytes: Uint8Array, at: number, depth: number): number => {
  const first = bytes[at]!
  if (first === MINUS || isDigit(first)) return endOfNumber(bytes, at)
  if (first !== OPEN_BRACE && first !== OPEN_BRACKET) return endOfScalar(bytes, at)
  if (depth === DEEPEST) return UNUSUAL
  const close = first === OPEN_BRACE ? CLOSE_BRACE : CLOSE_BRACKET
  let i = afterSpace(bytes, at + 1)
  if (bytes[i] === close) return i + 1
  for (;;) {
    if (first === OPEN_BRACE) {
      i = endOfString(bytes, i)
      if (i === UNUSUAL) return UNUSUAL
      i = afterSpace(bytes, i)
      if (bytes[i] !== COLON) return UNUSUAL
      i = afterSpace(bytes, i + 1)
    }
    i = endOfAny(bytes, i, depth + 1)
    if (i === UNUSUAL) return UNUSUAL
    i = afterSpace(bytes, i)
    if (bytes[i] === close) return i + 1
    if (bytes[i] !== COMMA) return UNUSUAL
    i = afterSpace(bytes, i + 1)
  }
}

const endOfNumber = (bytes: Uint8Array, at: number): number => {
  const first = bytes[at] === MINUS ? at + 1 : at
  let i = bytes[first] === ZERO ? first + 1 : endOfDigits(bytes, first)
  if (i !== UNUSUAL && bytes[i] === POINT) i = endOfDigits(bytes, i + 1)
  // e or E
  if (i === UNUSUAL || (bytes[i]! | 0x20) !== 0x65) return i
  return endOfDigits(bytes, bytes[i + 1] === PLUS || bytes[i + 1] === MINUS ? i + 2 : i + 1)
}

const endOfDigits = (bytes: Uint8Array, at: number): number => {
  let i = at
  while (isDigit(bytes[i]!)) i++
  return i === at ? UNUSUAL : i
}
