// What is drawn, whatever it tells: lanes, and on them bars, points and arrows along columns. Columns are the moments at
// which something happens, in their order and equally far apart, so that short and long operations can both be seen.
import type { Clock } from "../Picture.ts"

/** How something stands out. Never by colour alone: each has a sign or a line of its own. */
export type Mark = "core" | "context" | "blocked" | "none"

/** Something that lasts. `item` is what it belongs to. */
export interface Bar {
  readonly item: number
  readonly lane: number
  /** Columns; `to` is infinite where the end isn't known, and the bar is then drawn up to `drawnTo`. */
  readonly from: number
  readonly to: number
  readonly drawnTo: number
  readonly label: string
  /** Names its colours in the style sheet: `--look-read`. */
  readonly look: string
  readonly mark: Mark
  /** The label gets its place before others, however short the bar is. So do the labels of marked bars. */
  readonly isReadWhole?: boolean
  /** The operations of a transaction. They are drawn in place of the label. */
  readonly steps?: ReadonlyArray<string>
}

export interface Point {
  readonly item: number
  readonly lane: number
  readonly at: number
  readonly label: string
  readonly mark: Mark
}

/** From one lane to another. */
export interface Arrow {
  readonly item: number
  readonly fromLane: number
  readonly toLane: number
  /** The steps that it joins on these lanes. Without them, it joins the end of one bar and the start of the other. */
  readonly steps: readonly [from: number, to: number] | undefined
  readonly label: string
}

/** Something that holds on all lanes. */
export interface Band {
  readonly group: string
  /** "": something else says what it is. */
  readonly label: string
  readonly from: number
  readonly to: number
}

/** A name and a text, as they are listed. */
export type Fact = readonly [name: string, text: string]

export interface Scene {
  readonly lanes: ReadonlyArray<{ readonly name: string; readonly hint: string }>
  readonly bars: ReadonlyArray<Bar>
  readonly points: ReadonlyArray<Point>
  readonly arrows: ReadonlyArray<Arrow>
  readonly bands: ReadonlyArray<Band>
  readonly columns: number
  /** The time at each column; columns follow it on wish. Empty where there is no time. */
  readonly times: Float64Array
  /** What columns are, and what stands above each; or the clock of `times`. */
  readonly axisName: string
  readonly axis: ((column: number) => string) | Clock
  /** Items in the order in which they begin. */
  readonly items: ReadonlyArray<number>
  /** Items to step through, in their order. */
  readonly marked: ReadonlyArray<number>
  /** What to show first: the first of these sets of items that can be read in one view. */
  readonly first: ReadonlyArray<ReadonlyArray<number>>
  /** The item at which the check failed. It is in view at first, and zooming keeps it there. */
  readonly fault?: number | undefined
  /** Pixels from one lane to the next at least, and from one column to the next where there is room. */
  readonly laneHeight: number
  readonly columnWidth: number
  /** Each lane gets up to this many more lines for labels, as long as all lanes stay in sight. */
  readonly spareLines?: number
  readonly titleOf: (item: number) => string
  readonly factsOf: (item: number) => ReadonlyArray<Fact>
}

/** Moments in an order that is being shown: the n-th of them is at `columns[n]` on `lanes[n]`, and is number `first + n`. */
export interface Path {
  readonly items: ReadonlyArray<number>
  readonly numbers: ReadonlyArray<number>
  readonly lanes: ReadonlyArray<number>
  readonly columns: ReadonlyArray<number>
  /** What could come next, and cannot. */
  readonly stuck: ReadonlyArray<number>
}

/** Times in words, exact also above 2^53. */
export const exact = (time: number): string => Number.isSafeInteger(time) || !Number.isInteger(time) ? String(time) : String(BigInt(time))

/** Writes control characters as escapes, as in the terminal. */
export const withEscapes = (line: string): string =>
  line.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`)

const rightToLeft = String.raw`\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}`

/**
 * Words in a right-to-left script, such as Hebrew. A browser reverses the numbers and punctuation that follow them,
 * and shows `[1 3 2]` as `[2 3 1]`, unless the words are isolated.
 */
export const rightToLeftWords = new RegExp(String.raw`([${rightToLeft}](?:[ \p{M}\p{Join_C}]*[${rightToLeft}])*)`, "gu")

/** Adds to `places` the positions at which each of some different texts first differs from each of the others. */
const addDifferences = (texts: ReadonlyArray<string>, places: Map<string, Array<number>>, from = 0): void => {
  if (texts.length < 2) return
  let at = from
  while (texts.every((text) => text[at] === texts[0]![at])) at++
  const groups = new Map<string | undefined, Array<string>>()
  for (const text of texts) {
    places.get(text)!.push(at)
    if (!groups.has(text[at])) groups.set(text[at], [])
    groups.get(text[at])!.push(text)
  }
  for (const group of groups.values()) addDifferences(group, places, at + 1)
}

const differences = (texts: ReadonlyArray<string>): ReadonlyMap<string, ReadonlyArray<number>> => {
  const places = new Map(texts.map((text): [string, Array<number>] => [text, []]))
  addDifferences([...places.keys()], places)
  return places
}

/** The characters of a text that are within `reach` of some ascending places. A cut does not halve a surrogate pair. */
const excerpt = (text: string, places: ReadonlyArray<number>, reach: number): string => {
  const halves = (at: number): number => Number((text.codePointAt(at - 1) ?? 0) > 0xffff)
  let [kept, end] = ["", 0]
  for (const place of places) {
    const [from, to] = [place - reach - halves(place - reach), place + reach + 1 + halves(place + reach + 1)]
    kept += from > end + 1 ? `…${text.slice(from, to)}` : text.slice(end, to)
    end = to
  }
  return kept
}

/** Shortens a text to about `length` characters. A text with many differences may stay longer. */
export type Shorten = (text: string, length: number) => string

/**
 * Shortens the texts that are shown together. Each keeps its start, its end, and the places where it differs from the
 * others. So do its long words, because the same key or value occurs in different labels. Texts that still look alike,
 * such as 100 and 101 zeros, are numbered.
 */
export const shortenerOf = (texts: ReadonlyArray<string>): Shorten => {
  const longWords = /\S{12,}/g
  const [ofTexts, ofWords] = [differences(texts), differences(texts.flatMap((text) => text.match(longWords) ?? []))]
  const textsBehind = new Map<string, Set<string>>()
  return (text, length) => {
    if (text.length <= length) return text
    const inWords = [...text.matchAll(longWords)].flatMap(({ 0: word, index }) => (ofWords.get(word) ?? []).map((at) => index + at))
    const places = [0, ...ofTexts.get(text) ?? [], ...inWords, text.length - 1].sort((a, b) => a - b)
    let reach = 0
    while (excerpt(text, places, reach + 1).length <= length) reach++
    const short = excerpt(text, places, reach)
    const alike = (textsBehind.get(short) ?? new Set<string>()).add(text)
    textsBehind.set(short, alike)
    const number = [...alike].indexOf(text) + 1
    return number === 1 ? short : `${short} #${number}`
  }
}

/** A list beside the drawing: facts, or items to go to. */
export interface Section {
  readonly title: string
  readonly note: string
  readonly facts: ReadonlyArray<Fact>
  readonly entries: ReadonlyArray<Entry>
}

export interface Entry {
  /** `undefined`: nothing to go to. */
  readonly item: number | undefined
  readonly sign: string
  readonly text: string
  readonly hint: string
}

/** A sheet, ready to be drawn. */
export interface Drawing {
  readonly scene: Scene
  /** Selected when it is opened. */
  readonly selected: number | undefined
  /** What matters most, drawn alone; `undefined` where that is all. */
  readonly focus: Scene | undefined
  /** How many orders there are to show. */
  readonly orders: number
  /** The orders in which the item occurs. */
  readonly ordersWith: (item: number) => ReadonlyArray<number>
  readonly path: (scene: Scene, order: number) => Path | undefined
  readonly sections: (selected: number | undefined, order: number) => ReadonlyArray<Section>
}
