/** Derives a file of the starter from its example. */

export interface Blanks {
  /** Replaces the first two lines. */
  readonly introduction: string
  /** What an empty method returns, by its type. */
  readonly placeholders: Readonly<Record<string, string>>
}

/** A method or function whose comment names a stage. */
const method = /(Stage \d: [^]*?\*\/\n( *).*\): (.*) \{\n)[^]*?(?=\n\2})/g

export const starterOf = (example: string, { introduction, placeholders }: Blanks, isSolved: boolean): string =>
  example.replace(/^.*\n.*\n/, introduction).replace(
    method,
    (whole: string, head: string, indent: string, type: string) =>
      isSolved
        ? whole
        : `${head}${indent}  // TODO${type === "void" ? "" : `\n${indent}  return ${placeholders[type]}`}`
  )
