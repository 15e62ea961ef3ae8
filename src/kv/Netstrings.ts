/**
 * A text encoding of tokens, each followed by a space. A string is prefixed with its length in UTF-16 code units, as in
 * a netstring (`5:hello`), so its content is arbitrary and is neither escaped nor scanned.
 */

export const netstring = (text: string): string => `${text.length}:${text} `

/** The maximum length of a number and its terminator, in code units. */
const longestNumber = 25

/** The units that one slice of a sliced decoding reads. */
const sliceUnits = 2 ** 16

/** How JavaScript prints a natural number, whatever its size. */
const printedNumber = /^(\d+(\.\d+)?(e\+\d+)?|Infinity)$/

/** V8 copies a part of a string that is shorter than this by itself. */
const shortestView = 13

/**
 * A copy that shares no memory with the text. `join` makes a flat string, where `+` and `slice` refer to their
 * operands.
 */
const copied = (text: string): string => text.length < shortestView ? text : [text[0], text.slice(1)].join("")

/**
 * Reads encoded text token by token, and throws on malformed input.
 *
 * The numbers of a log entry are safe integers: every version ignores an entry with a larger one, so that rule cannot
 * change. A snapshot, which is read from `pieces`, holds whatever the state has made of them, such as the sum of log
 * time and a TTL.
 */
export class Reader {
  #text: string
  #at = 0
  /** The position in the text at which the current slice ends. */
  #sliceEnd = sliceUnits
  /** The chunks that follow the text. */
  readonly #pieces: Iterator<string> | undefined

  constructor(text: string, pieces?: Iterable<string>) {
    this.#text = text
    this.#pieces = pieces?.[Symbol.iterator]()
  }

  /** Drops the consumed text and appends chunks, until `units` code units are buffered or the input ends. */
  #need(units: number): void {
    while (this.#text.length - this.#at < units) {
      const next = this.#pieces?.next()
      if (next === undefined || next.done === true) return
      this.#text = this.#text.slice(this.#at) + next.value
      this.#sliceEnd -= this.#at
      this.#at = 0
    }
  }

  /** Whether a slice was read since this last returned true. */
  endsSlice(): boolean {
    if (this.#at < this.#sliceEnd) return false
    this.#sliceEnd = this.#at + sliceUnits
    return true
  }

  get done(): boolean {
    this.#need(1)
    return this.#at === this.#text.length
  }

  /** Whether a number comes next. */
  get atNumber(): boolean {
    this.#need(1)
    const digit = this.#text.charCodeAt(this.#at) - 0x30
    return digit >= 0 && digit <= 9
  }

  word(): string {
    // The longest word of a snapshot is a number.
    this.#need(longestNumber)
    const end = this.#text.indexOf(" ", this.#at)
    if (end < 0) throw new SyntaxError("no word")
    const word = this.#text.slice(this.#at, end)
    this.#at = end + 1
    return word
  }

  /** Reads a natural number and its terminator `end`. */
  number(end = " "): number {
    this.#need(longestNumber)
    const from = this.#at
    let number = 0
    for (let digit; (digit = this.#text.charCodeAt(this.#at) - 0x30) >= 0 && digit <= 9; this.#at++) {
      number = 10 * number + digit
    }
    if (this.#at > from && this.#text[this.#at++] === end && Number.isSafeInteger(number)) return number
    this.#at = from
    const word = this.#pieces !== undefined && end === " " ? this.word() : ""
    if (!printedNumber.test(word) || Number(word) <= Number.MAX_SAFE_INTEGER) throw new SyntaxError("no number")
    return Number(word)
  }

  text(): string {
    const length = this.number(":")
    this.#need(length + 1)
    const end = this.#at + length
    if (this.#text[end] !== " ") throw new SyntaxError("no text")
    const text = this.#text.slice(this.#at, end)
    this.#at = end + 1
    // A part keeps the whole text alive, so it is copied unless it is nearly all of it.
    return length + length / 16 < this.#text.length ? copied(text) : text
  }

  /** Reads a count, then that many items, each on demand. */
  *many<A>(one: () => A): Generator<A> {
    for (let left = this.number(); left > 0; left--) yield one()
  }
}

/** The end of a chunk of about `size` code units. The cut never splits a surrogate pair. */
const cutAt = (text: string, size: number): number => {
  const last = text.codePointAt(size - 1)!
  return last > 0xffff ? size + 1 : size
}

/** The concatenated texts, in chunks of `size` UTF-16 code units (or one more). The last chunk may be shorter. */
export function* inPieces(texts: Iterable<string>, size: number): Generator<string> {
  let text = ""
  for (const more of texts) {
    text += more
    // The code unit after the chunk shows whether the cut would split a surrogate pair.
    while (text.length > size) {
      const end = cutAt(text, size)
      yield copied(text.slice(0, end))
      text = text.slice(end)
    }
  }
  if (text.length > 0) yield copied(text)
}
