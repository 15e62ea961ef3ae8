// Shortens long texts. Two versions of a document may differ only in the middle, which is the part that gets cut. So a
// report is worded again if two of its texts would look the same, and those then keep the places where they differ.

/** A report may shorten a value, and then the label that contains it. Each of those can need another wording. */
const MAX_WORDINGS = 3
/** The characters that are kept at each end of a text, and on each side of a difference. */
const MARGIN = 10

/** For the report that is being worded: the texts behind each short form, and the differences that a text must show. */
let report: { readonly texts: Map<string, Set<string>>; readonly differences: Map<string, Array<number>> } | undefined

const firstDifference = (a: string, b: string): number => {
  let at = 0
  while (at < a.length && a[at] === b[at]) at++
  return at
}

/** The parts of the text around its ends and these places. A cut may halve a character, which is then made well-formed. */
const around = (text: string, places: ReadonlyArray<number>): string => {
  const parts: Array<{ from: number; to: number }> = []
  for (const place of [0, ...places.toSorted((a, b) => a - b), text.length]) {
    const last = parts.at(-1)
    if (last !== undefined && place - MARGIN <= last.to) last.to = place + MARGIN
    else parts.push({ from: Math.max(0, place - MARGIN), to: place + MARGIN })
  }
  return parts.map(({ from, to }) => text.slice(from, to).toWellFormed()).join(" … ")
}

/** The first `head` and the last `tail` characters, unless another text of the same report has the same ones. */
export const withoutMiddle = (text: string, head: number, tail: number): string => {
  const places = report?.differences.get(text)
  if (places !== undefined) return around(text, places)
  const short = `${text.slice(0, head).toWellFormed()} … ${text.slice(-tail).toWellFormed()}`
  report?.texts.set(short, (report.texts.get(short) ?? new Set<string>()).add(text))
  return short
}

/** Words a report, in which different texts look different. `word` may be called several times. */
export const withDistinctTexts = <A>(word: () => A): A => {
  const outer = report
  const differences = new Map<string, Array<number>>()
  try {
    for (let wordings = 1;; wordings++) {
      report = { texts: new Map(), differences }
      const worded = word()
      const alike = [...report.texts.values()].filter(({ size }) => size > 1).map((texts) => [...texts].sort())
      if (alike.length === 0 || wordings === MAX_WORDINGS) return worded
      // In sorted order, the most similar texts are neighbours.
      for (const texts of alike) {
        for (const [n, text] of texts.entries())
          differences.set(
            text,
            [texts[n - 1], texts[n + 1]].flatMap((other) => other === undefined ? [] : [firstDifference(text, other)])
          )
      }
    }
  } finally {
    report = outer
  }
}
