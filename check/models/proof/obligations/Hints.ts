/**
 * Reads the files of hints, whose format is in spec/proof/README.md. Hints are not trusted: they select and
 * instantiate facts that an obligation may use anyway, so a wrong hint can only make a proof fail.
 */
import { refuse } from "../tla/index.ts"
import type { Place } from "../tla/index.ts"

const kinds = ["set", "slice", "trigger", "instance", "induction", "witness"] as const

/** The line `kind subject: text`. */
export interface Hint extends Place {
  readonly kind: (typeof kinds)[number]
  readonly subject: string
  readonly text: string
}

const hintsIn = (file: string, contents: string): Hint[] => {
  const lines: Array<{ readonly line: number; text: string }> = []
  for (const [n, text] of contents.split(/\r?\n/).entries()) {
    if (/^\s*(#|$)/.test(text)) continue
    if (/^\s/.test(text) && lines.length > 0) lines.at(-1)!.text += text
    else lines.push({ line: n + 1, text })
  }
  return lines.map(({ line, text }) => {
    const parts = /^(\w+) ([^:]+):(.*)$/.exec(text)
    const kind = kinds.find((each) => each === parts?.[1])
      ?? refuse(`a hint has the form "KIND SUBJECT: TEXT", where KIND is one of ${kinds.join(", ")}`, { file, line })
    return { file, line, kind, subject: parts![2]!.trim(), text: parts![3]!.trim() }
  })
}

const wordsOf = ({ text }: Hint): string[] => text.match(/\S+/g) ?? []

export class Hints {
  readonly all: readonly Hint[]
  readonly #bySubject: ReadonlyMap<string, readonly Hint[]>

  /** `texts` maps file names to their contents. */
  constructor(texts: Readonly<Record<string, string>>) {
    this.all = Object.entries(texts).flatMap(([file, text]) => hintsIn(file, text))
    this.#bySubject = Map.groupBy(this.all, ({ kind, subject }) => `${kind} ${subject}`)
  }

  about(kind: Hint["kind"], subject: string): readonly Hint[] {
    return this.#bySubject.get(`${kind} ${subject}`) ?? []
  }

  /** The slices with the obligation's name; failing that, those with a `*` in place of one word of the name. */
  slicesFor(name: string): readonly Hint[] {
    const words = name.split(" ")
    const subjects = [name, ...words.map((_, n) => words.with(n, "*").join(" "))]
    return subjects.map((subject) => this.about("slice", subject)).find((hints) => hints.length > 0) ?? []
  }

  /** The facts that a slice names, with its sets expanded. */
  factsIn(slice: Hint): string[] {
    return wordsOf(slice).flatMap((word) => {
      const sets = this.about("set", word)
      return sets.length > 0 ? sets.flatMap(wordsOf) : word
    })
  }
}
