// A fast parser for events in the common layout with small integers. It reads the bytes directly, in a tenth of the
// time that parsing into forms takes. Events in any other layout fall back to forms.
import { COLON, isDigit, QUOTE, SPACE, startsWith } from "../linearizability/files/formats/Format.ts"
import type { Event } from "../linearizability/files/formats/events.ts"
import { Column } from "./Column.ts"
import { OtherFields } from "./OtherFields.ts"
import { READ, WRITE } from "./Transactions.ts"
import type { Workload } from "./Transactions.ts"

/** Not written in the usual way. */
const OTHERWISE = -1
/** In place of what was read: nothing, and a list. */
export const NOTHING = -2
export const LIST = -3

const byte = (character: string): number => character.charCodeAt(0)
const word = (text: string): Uint8Array => Buffer.from(text)
const COMMA = byte(",")
const OPEN_BRACE = byte("{")
const CLOSE_BRACE = byte("}")
const OPEN_BRACKET = byte("[")
const CLOSE_BRACKET = byte("]")
/** Before the map, where Jepsen writes events as records. */
const RECORD = word("#jepsen.history.Op")
const NIL = word("nil")
const NULL = word("null")
const names = {
  process: word("process"),
  type: word("type"),
  f: word("f"),
  value: word("value"),
  index: word("index"),
  time: word("time"),
  txn: word("txn"),
  r: word("r"),
  append: word("append"),
  w: word("w")
}
const types = (["invoke", "ok", "fail", "info"] as const).map((name) => ({ name, text: word(name) }))
/** Holds one event: each parsed event overwrites the previous one. */
export class FastEventParser implements Event {
  readonly f = "txn"
  /** The steps are in the columns below. */
  readonly value = undefined
  /** Where the event ends in the bytes. */
  end = 0
  process = OTHERWISE
  type: (typeof types)[number]["name"] | undefined
  index: number | undefined
  time: number | undefined
  ignored: ReadonlyArray<string> | undefined
  workload: Workload | undefined
  /** Of each operation, READ or WRITE, the object's name, and what was written or read; of a list that was read, where its elements end. */
  readonly kinds = new Column()
  readonly keys = new Column()
  readonly values = new Column()
  readonly ends = new Column()
  readonly elements = new Column()
  readonly #others = new OtherFields()
  #bytes: Uint8Array = new Uint8Array()
  #at = 0
  /** What begins names: keywords in EDN, strings in JSON. */
  #sign = COLON

  /** Reads the event at `at`, which must end in its line. False if it is not written in the usual way. */
  read(bytes: Uint8Array, at: number): boolean {
    const opened = startsWith(bytes, at, RECORD) ? at + RECORD.length : at
    if (bytes[opened] !== OPEN_BRACE) return false
    this.#bytes = bytes
    this.#at = opened + 1
    this.#sign = bytes[opened + 1] === QUOTE ? QUOTE : COLON
    this.process = OTHERWISE
    this.type =
      this.workload =
      this.index =
      this.time =
        undefined
    this.#others.clear()
    this.kinds.truncate(0)
    this.keys.truncate(0)
    this.values.truncate(0)
    this.ends.truncate(0)
    this.elements.truncate(0)
    let hasValue = false
    while (this.#next() !== CLOSE_BRACE) {
      if (this.#passes(names.process)) {
        this.process = this.#integer()
        if (this.process === OTHERWISE) return false
      } else if (this.#passes(names.type)) {
        this.#next()
        this.type = types.find(({ text }) => this.#passes(text))?.name
        if (this.type === undefined) return false
      } else if (this.#passes(names.value)) {
        if (hasValue || !this.#operations()) return false
        hasValue = true
      } else if (this.#passes(names.f)) {
        this.#next()
        if (!this.#passes(names.txn)) return false
      } else if (this.#passes(names.index)) {
        this.index = this.#integer()
        if (this.index === OTHERWISE) return false
      } else if (this.#passes(names.time)) {
        if (!this.#passesTime()) return false
      } else if (!this.#passesOther()) return false
    }
    this.ignored = this.#others.ignored
    this.end = this.#at + 1
    return hasValue && this.process !== OTHERWISE && this.type !== undefined && this.kinds.length > 0
  }

  #passesOther(): boolean {
    const end = this.#sign === COLON ? this.#others.pass(this.#bytes, this.#at) : undefined
    if (end !== undefined) this.#at = end
    return end !== undefined
  }

  #operations(): boolean {
    if (this.#next() !== OPEN_BRACKET) return false
    this.#at++
    while (this.#next() !== CLOSE_BRACKET) {
      if (this.#next() !== OPEN_BRACKET) return false
      this.#at++
      this.#next()
      const workload = this.#passes(names.r)
        ? undefined
        : this.#passes(names.append)
        ? "append"
        : this.#passes(names.w)
        ? "register"
        : OTHERWISE
      const key = this.#integer()
      const value = workload === undefined ? this.#answer() : this.#integer()
      if (workload === OTHERWISE || key === OTHERWISE || value === OTHERWISE || this.#next() !== CLOSE_BRACKET)
        return false
      this.#at++
      if (workload !== undefined && workload !== (this.workload ??= workload)) return false
      this.kinds.push(workload === undefined ? READ : WRITE)
      this.keys.push(key)
      this.values.push(value)
      this.ends.push(this.elements.length)
    }
    this.#at++
    return true
  }

  #answer(): number {
    const next = this.#next()
    if (next === OPEN_BRACKET) {
      return this.#list() ? LIST : OTHERWISE
    }
    const nothing = this.#sign === COLON ? NIL : NULL
    if (next !== nothing[0]) return this.#integer()
    if (!startsWith(this.#bytes, this.#at, nothing)) return OTHERWISE
    this.#at += nothing.length
    return ends(this.#bytes[this.#at]) ? NOTHING : OTHERWISE
  }

  /** As `integer` until the bracket closes, but at once: most bytes of a history are here. */
  #list(): boolean {
    const bytes = this.#bytes
    let at = this.#at + 1
    for (;;) {
      const next = bytes[at]!
      if (next === SPACE || next === COMMA) {
        at++
        continue
      }
      if (next === CLOSE_BRACKET) {
        this.#at = at + 1
        return true
      }
      const start = at
      let integer = 0
      let digit = next - 0x30
      for (; digit >= 0 && digit <= 9; digit = bytes[++at]! - 0x30) integer = 10 * integer + digit
      if (at === start || at > start + 9 || !ends(bytes[at])) return false
      this.elements.push(integer)
    }
  }

  /** Goes to the next byte that separates nothing, and answers it. */
  #next(): number | undefined {
    const bytes = this.#bytes
    let at = this.#at
    while (bytes[at] === SPACE || bytes[at] === COMMA) at++
    this.#at = at
    return bytes[at]
  }

  /** Goes behind this name, if it is here. */
  #passes(name: Uint8Array): boolean {
    const bytes = this.#bytes
    const end = this.#at + 1 + name.length
    if (bytes[this.#at] !== this.#sign || !startsWith(bytes, this.#at + 1, name)) return false
    if (this.#sign === COLON ? !ends(bytes[end]) : bytes[end] !== QUOTE) return false
    this.#at = this.#sign === COLON ? end : bytes[end + 1] === COLON ? end + 2 : end + 1
    return true
  }

  /** Reads an integer of any length as the time: Jepsen's times are in nanoseconds. */
  #passesTime(): boolean {
    this.#next()
    const [bytes, start] = [this.#bytes, this.#at]
    let [at, time] = [start, 0]
    for (; isDigit(bytes[at]!); at++) time = 10 * time + (bytes[at]! - 0x30)
    this.#at = at
    this.time = time
    return this.#at > start && ends(this.#bytes[this.#at])
  }

  /** An integer that is not negative and below 10^9. */
  #integer(): number {
    this.#next()
    const bytes = this.#bytes
    let at = this.#at
    let integer = 0
    for (; isDigit(bytes[at]!); at++) integer = 10 * integer + bytes[at]! - 0x30
    const length = at - this.#at
    this.#at = at
    return length > 0 && length < 10 && ends(bytes[at]) ? integer : OTHERWISE
  }
}

/** Does this byte end a word? */
const ends = (next: number | undefined): boolean =>
  next === SPACE || next === COMMA || next === CLOSE_BRACKET || next === CLOSE_BRACE
