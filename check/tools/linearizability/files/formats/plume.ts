// The text format of PolySI, Plume, IsoVista and AWDIT: each line is one step of a transaction,
// `r(key,value,session,transaction)` or `w(key,value,session,transaction)`.
import { longer } from "../../history/arrays.ts"
import { HistoryError, HistoryWriter } from "../../history/History.ts"
import { Texts } from "../../history/Texts.ts"
import { exactInteger } from "./exact.ts"
import { endOfLine, LINE_FEED } from "./Format.ts"
import type { FormatReader, Reading } from "./Format.ts"
import { KEY, LINE, TRANSACTION, WIDTH, WRITES } from "./StepTable.ts"

const byte = (character: string): number => character.charCodeAt(0)
const [R, W, ZERO] = [byte("r"), byte("w"), byte("0")]
const [OPEN, CLOSE, COMMA, RETURN] = [byte("("), byte(")"), byte(","), byte("\r")]
const FIELDS = ["key", "value", "session", "transaction"]
const FORM = `r(${FIELDS.join(",")}) or w(…)`
/** Integers of at most so many digits stand for themselves in the table. */
const DIGITS = 9
/** A message quotes at most so many characters of a line. */
const QUOTED = 60

export class PlumeReader implements FormatReader {
  line = 1
  operations = 0
  readonly #reading: Reading
  readonly #texts = new Texts()
  #rows = new Int32Array(WIDTH << 8)

  constructor(reading: Reading) {
    this.#reading = reading
  }

  read(bytes: Uint8Array, end: number): number {
    const whole = bytes.subarray(0, end).lastIndexOf(LINE_FEED) + 1
    for (let at = 0; at < whole; this.line++) {
      if (WIDTH * this.operations === this.#rows.length) this.#rows = longer(this.#rows, 2 * this.#rows.length)
      at = this.#readUsual(bytes, at) ?? this.#readAny(bytes, at, whole)
    }
    return whole
  }

  end(): void {
    const { emit, file, transactions } = this.#reading
    if (transactions === undefined) {
      throw new HistoryError({ file, reason: "has transactions, which are not operations on single objects" })
    }
    const steps = { rows: this.#rows.subarray(0, WIDTH * this.operations), texts: this.#texts }
    emit({ history: new HistoryWriter().end(), steps, hasTransactions: true, hasRealTime: false })
  }

  /** Reads a line that has small integers and no spaces, and returns the start of the next one. */
  #readUsual(bytes: Uint8Array, start: number): number | undefined {
    const rows = this.#rows
    const row = WIDTH * this.operations
    if ((bytes[start] !== R && bytes[start] !== W) || bytes[start + 1] !== OPEN) return undefined
    let at = start + 2
    for (let field = KEY; field <= TRANSACTION; field++) {
      const first = at
      let integer = 0
      for (let digit = bytes[at]! - ZERO; digit >= 0 && digit <= 9; digit = bytes[++at]! - ZERO) {
        integer = (10 * integer + digit) | 0
      }
      if (at === first || at > first + DIGITS || bytes[at++] !== (field < TRANSACTION ? COMMA : CLOSE)) return undefined
      rows[row + field] = integer
    }
    if (bytes[at] === RETURN) at++
    if (bytes[at] !== LINE_FEED) return undefined
    this.#endRow(bytes[start] === W)
    return at + 1
  }

  /** Reads or refuses any line, and returns the start of the next one. */
  #readAny(bytes: Uint8Array, start: number, end: number): number {
    const lineEnd = endOfLine(bytes, start, end)
    const text = Buffer.from(bytes.buffer, bytes.byteOffset + start, lineEnd - start).toString().trim()
    if (text === "") return lineEnd + 1
    const [, kind, inside] = /^([rw])\s*\(([^()]*)\)$/.exec(text) ?? []
    if (inside === undefined) throw this.#error(`${quoted(text)} is no step of a transaction: expected ${FORM}`)
    const fields = inside.split(",").map((field) => field.trim())
    if (fields.length !== FIELDS.length) throw this.#error(`${quoted(text)} must have four fields: ${FORM}`)
    for (const [n, field] of fields.entries()) {
      if (!/^-?\d+$/.test(field)) throw this.#error(`the ${FIELDS[n]} must be an integer, and is ${quoted(field)}`)
      const integer = exactInteger(field)
      const isSmall = typeof integer === "number" && integer >= 0 && integer < 10 ** DIGITS
      this.#rows[WIDTH * this.operations + KEY + n] = isSmall ? integer : ~this.#texts.of(integer)
    }
    this.#endRow(kind === "w")
    return lineEnd + 1
  }

  #endRow(isWrite: boolean): void {
    const row = WIDTH * this.operations++
    this.#rows[row + WRITES] = isWrite ? 1 : 0
    this.#rows[row + LINE] = this.line
  }

  #error(reason: string): HistoryError {
    return new HistoryError({ file: this.#reading.file, line: this.line, reason })
  }
}

const quoted = (text: string): string => JSON.stringify(text.length > QUOTED ? `${text.slice(0, QUOTED)}…` : text)
