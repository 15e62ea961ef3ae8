/** The user's modules, for the places that the oracle reports. */
import { readFileSync } from "node:fs"
import { basename } from "node:path"
import type { Readable } from "./readable.ts"
import { originalLine } from "./Translation.ts"

export interface Excerpt {
  /** As in `Lease.tla:10`. */
  readonly place: string
  readonly text: string
}

export const oneLine = (text: string, limit: number): string => {
  const line = text.replace(/\s+/g, " ").trim()
  return line.length > limit ? `${line.slice(0, limit)} ...` : line
}

/** The text from one column to another. TLA+ counts columns from 1, with a tab stop every 8. */
const columns = (line: string, first: number, last: number): string => {
  const expanded = line.split("\t").reduce((before, part) => before.padEnd((before.length | 7) + 1) + part)
  return expanded.slice(first - 1, last)
}

export class Sources {
  private readonly readable: Readable
  private readonly lines = new Map<string, ReadonlyArray<string>>()

  constructor(readable: Readable) {
    this.readable = readable
  }

  /** `span` is a module, a first line and column, and a last line and column. Undefined for a standard module. */
  excerpt(span: string): Excerpt | undefined {
    const [module, ...numbers] = span.split(" ")
    const file = this.readable.files.get(module!)
    const translation = this.readable.translations?.get(module!)
    if (file === undefined) return undefined
    const lines = this.lines.getOrInsertComputed(file, () => readFileSync(file, "utf8").split(/\r\n?|\n/))
    const [line, column, lastLine, lastColumn] = numbers.map(Number) as [number, number, number, number]
    const text = (translation?.lines ?? lines).slice(line - 1, lastLine)
      .map((text, k) => columns(text, k === 0 ? column : 1, line + k === lastLine ? lastColumn : Infinity))
    return { place: `${basename(file)}:${originalLine(line, translation)}`, text: text.join("\n") }
  }

  /** The place of the first of these spans that is in one of the user's modules. */
  firstPlace(spans: ReadonlyArray<string>): string | undefined {
    return spans.map((span) => this.excerpt(span)).find((excerpt) => excerpt !== undefined)?.place
  }
}
