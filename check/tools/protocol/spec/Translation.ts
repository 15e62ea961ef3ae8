// A new PlusCal translation moves the lines after it. This file maps a line of the copy back to the user's file.

export interface Translation {
  /** The lines of the whole copy. */
  readonly lines: ReadonlyArray<string>
  /** The line at which the algorithm begins, in the user's file. */
  readonly algorithm: number
  /** The first line of the new translation, and the number of its lines. */
  readonly first: number
  readonly length: number
  /** The number of lines that it replaces. */
  readonly replaced: number
}

/** A line of the new translation maps to the algorithm: to the label or the definition of its name, or to the start. */
export function originalLine(line: number, translation: Translation | undefined): number {
  if (translation === undefined || line < translation.first) return line
  const { algorithm, first, length, lines, replaced } = translation
  if (line >= first + length) return line - length + replaced
  const definitions = lines.slice(first - 1, line).map((text) => /^(\w+)(?:\(.*?\))? ==/.exec(text)?.[1])
  const name = definitions.findLast((defined) => defined !== undefined)
  if (name === undefined) return algorithm
  const label = new RegExp(`\\b${name}\\s*(?::(?!=)|(?:\\(.*?\\))?\\s*==)`)
  return algorithm + Math.max(0, lines.slice(algorithm - 1, first - 1).findIndex((text) => label.test(text)))
}

/** Rewrites the positions in a message of TLC as `M.tla:3`, where their module has a new translation. */
export const withOriginalLines = (text: string, translations: ReadonlyMap<string, Translation> | undefined): string =>
  text.replace(
    /line (\d+), col \d+ to line \d+, col \d+ of module (\w+)/g,
    (place, line: string, name: string) =>
      translations?.has(name) ? `${name}.tla:${originalLine(Number(line), translations.get(name))}` : place
  )
