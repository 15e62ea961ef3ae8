// The rule for showing a value, in the terminal and on a page. A short value is shown whole. A long one loses its
// middle, where two versions of a document often differ, so it gets a number of its own: `#7 {"id":"order-…"qty":1}`.
import { printable } from "./text.ts"

/** The characters of the longest value that is shown whole, unless the caller has another amount of room. */
export const wholeLength = 64

/** The characters that a comparison shows on each side of a difference. */
const aroundDifference = 14

/** Moves a cut to the left, so that it splits no escape and no surrogate pair. */
const cutAt = (text: string, at: number): number => {
  const escape = /(?<!\\)(?:\\\\)*(\\(?:u[\da-f]{0,3})?)$/.exec(text.slice(Math.max(0, at - 64), at))
  return at - (escape?.[1]!.length ?? Number((text.codePointAt(at - 1) ?? 0) > 0xffff))
}

/** The label of a long text, in at most about `length` characters. With very little room, it is only the number. */
export const numbered = (number: number, text: string, length: number): string => {
  if (length < 14) return `#${number}`
  const head = text.slice(0, cutAt(text, Math.floor(0.32 * length)))
  const tail = text.slice(cutAt(text, text.length - Math.floor(0.42 * length)))
  // Quotes stay in pairs, so that the text after the label does not seem to be inside a string.
  const quotes = `${head}…${tail}`.replaceAll(/\\.|[^"]/g, "").length
  return `#${number} ${head}…${quotes % 2 === 0 ? "" : '"'}${tail}`
}

const commonLength = (a: string, b: string): number => {
  let at = 0
  while (at < a.length && a[at] === b[at]) at++
  return at
}

/** The labels of one report. */
export class ValueLabels {
  readonly #numbers = new Map<string, number>()
  /** The numbers that other parts of the report have taken. */
  readonly #taken: number
  /** The text behind each label that a comparison may be about. */
  readonly #comparable = new Map<string, string>()
  #characters = 0

  constructor(taken: number = 0) {
    this.#taken = taken
  }

  /** The highest number so far. */
  get count(): number {
    return this.#taken + this.#numbers.size
  }

  /** The length of all numbered texts together. */
  get characters(): number {
    return this.#characters
  }

  /** A text has the same number at every length. */
  of(given: string, length: number = wholeLength): string {
    const text = printable(given)
    if (text.length > length && !this.#numbers.has(text)) {
      this.#numbers.set(text, this.count + 1)
      this.#characters += text.length
    }
    const label = text.length > length ? numbered(this.#numbers.get(text)!, text, length) : text
    if (length >= wholeLength && text.length > aroundDifference) this.#comparable.set(label, text)
    return label
  }

  /** Later sentences mention no value that was labelled before this call, unless it is labelled again. */
  beginPart(): void {
    this.#comparable.clear()
  }

  /** Adds to a sentence the place where two of its values differ, if their labels hide that place. */
  compared(sentence: string): string {
    const values = [...this.#comparable].filter(([label]) => sentence.includes(label))
      .map(([label, text]) => ({
        text,
        name: label === text ? "the other value" : `#${this.#numbers.get(text)!}`,
        label
      }))
      .sort((a, b) => sentence.indexOf(a.label) - sentence.indexOf(b.label))
    for (const value of values) {
      const [nearest] = values.filter((other) => other.name !== value.name && other.text !== value.text)
        .map((other) => ({ other, at: commonLength(value.text, other.text) })).sort((a, b) => b.at - a.at)
      if (nearest === undefined || nearest.at < aroundDifference) continue
      const { at, other } = nearest
      const excerpt = ({ text }: typeof value): string => {
        const end = at + aroundDifference
        return `…${text.slice(cutAt(text, at - aroundDifference), cutAt(text, end))}${end < text.length ? "…" : ""}`
      }
      const [first, second] = [value, other].map((each) => `${each.name} has ${excerpt(each)}`)
      return `${sentence} (they first differ at character ${at + 1}: ${first!}, and ${second!})`
    }
    return sentence
  }
}

/** A key within a sentence. It is quoted if it could otherwise look like another key, as `"k "` does. */
export const keyText = (key: string): string =>
  /^[^\s"#\\][^\s"\\]*$/.test(key) && printable(key) === key ? key : printable(JSON.stringify(key))
