// Jepsen's log of a test: its lines about operations are `INFO  jepsen.util - 3  :invoke  :cas  [1 4]`.
import { HistoryError } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import { EdnForms } from "./edn.ts"
import { Events } from "./events.ts"
import type { Event } from "./events.ts"
import { endOfLine, NOT_LOADED } from "./Format.ts"
import type { FormatReader, Meaning, Reading } from "./Format.ts"
import { END } from "./Forms.ts"

// Not imported, as in blocks.ts. Logs of terminals have colours.
const { stripVTControlCharacters } = process.getBuiltinModule("node:util")

/**
 * What comes before an operation, which begins with the process and the type: whatever the logger is called. All other lines
 * are passed over: also settings and the traces of exceptions, which take several.
 */
const beforeEvent = /^(?:.*?[\s\]])?(?=(?:-?\d+|:nemesis|"[^"\s]*")\s+:(?:invoke|ok|fail|info)(?:\s|$)|(?!:type\s)[^\s\]]+\s+:(?:invoke|ok|fail|info)\s+:[\w-]+\s)/
/** The same, where it is said that there is an operation. */
const loggedEvent = /^.*?\bjepsen\.(?:util|print):?\s+(?:-\s+)?(?:\[[^\]]*\]\s+)?(?=(?:-?\d+|:[\w-]+)\s+:)/

// Events as Jepsen mostly logs them. One expression reads such a line at once: for the few thousand lines of a usual
// history this takes a fifth of the time that EDN takes, form by form.

const type = ":invoke|:ok|:fail|:info"
const value = String.raw`nil|-?\d{1,15}|\[-?\d{1,15} -?\d{1,15}\]|:[\w-]+|"[^"\\]*"`

const logLine = new RegExp(String.raw`^(?:.*[\s\]])?(\d{1,9})\s+(${type})\s+(:[\w-]+)\s+(${value})\s*$`)

/** The event in a line such as `INFO  jepsen.util - 3  :invoke  :cas  [1 4]`. */
const eventInLog = (line: string): Event | undefined => {
  const found = logLine.exec(line)
  return found === null ? undefined : { process: Number(found[1]), type: found[2], f: found[3], value: valueOf(found[4]!) }
}

const valueOf = (text: string): Json => {
  switch (text[0]) {
    case "n":
      return null
    case ":":
      return text
    case '"':
      return text.slice(1, -1)
    case "[":
      return text.slice(1, -1).split(" ").map(Number)
    default:
      return Number(text)
  }
}

export class JepsenLogReader implements FormatReader {
  line = 1
  readonly #reading: Reading
  readonly #forms: EdnForms
  readonly #events: Events
  #others = 0

  constructor(reading: Reading, meaning: Meaning) {
    this.#reading = reading
    this.#forms = new EdnForms(reading.file)
    this.#events = new Events(reading, meaning)
  }

  get operations(): number {
    return this.#events.operations
  }

  read(bytes: Uint8Array, end: number): number {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, end)
    let at = 0
    for (;;) {
      const lineEnd = endOfLine(bytes, at, end)
      if (lineEnd === end) return at
      const raw = buffer.toString("utf8", at, lineEnd)
      const text = raw.includes("\u001b") ? stripVTControlCharacters(raw) : raw
      const event = eventInLog(text) ?? this.#otherEvent(text)
      const wrong = event && this.#events.add(event, this.line)
      if (wrong === NOT_LOADED) return at
      if (wrong !== undefined) throw this.#error(wrong)
      at = lineEnd + 1
      this.line++
    }
  }

  /** Reads the event, if there is one, in a line. What follows it there is an error message. */
  #otherEvent(text: string): Event | undefined {
    const before = (loggedEvent.exec(text) ?? beforeEvent.exec(text))?.[0]
    if (before === undefined) {
      if (text.trim() !== "") this.#others++
      return undefined
    }
    const line = Buffer.from(`${text}\n`)
    this.#forms.inLine(line, Buffer.byteLength(before), line.length, this.line)
    const event = { process: this.#form(), type: this.#form(), f: this.#form(), value: this.#form() }
    const error = this.#forms.restOfLine()?.trim() ?? ""
    return error === "" ? event : { ...event, error }
  }

  #form(): Json {
    if (this.#forms.next() === END) throw this.#error("not an operation: expected process, type, f and value")
    return this.#forms.form()
  }

  #error(reason: string): HistoryError {
    return new HistoryError({ file: this.#reading.file, line: this.line, reason })
  }

  end() {
    this.#events.end(this.#others === 0 ? [] : [`${this.#others === 1 ? "a line" : `${this.#others} lines`} without an operation`])
  }
}
