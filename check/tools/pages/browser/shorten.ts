// Shortens the labels of a drawing to the room that they have, and keeps different labels apart.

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
    const inWords = [...text.matchAll(longWords)].flatMap(({ 0: word, index }) =>
      (ofWords.get(word) ?? []).map((at) => index + at)
    )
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
