/** Command lines that a POSIX shell reads back as the same words. */
import { printable } from "../../pages/text.ts"

const bytes = (character: string): string =>
  Array.from(new TextEncoder().encode(character), (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("")

/** Control characters need `$'…'`, since the line is printed on a terminal. */
const quoted = (word: string): string => {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word
  if (printable(word) === word) return `'${word.replaceAll("'", "'\\''")}'`
  return `$'${Array.from(word, (c) => printable(c) !== c || c === "'" || c === "\\" ? bytes(c) : c).join("")}'`
}

export const commandLine = (words: ReadonlyArray<string>): string => words.map(quoted).join(" ")
