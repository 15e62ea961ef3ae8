/**
 * A link or a scenario has no code. If its run was made with edited rules, a comment at its top names them, with a
 * checksum that tells two edits of one rule apart. The part of that comment after the colon is a *note*.
 */
import type { CompiledRules } from "../engine/Rules.ts"

const comment = /^# Made with edited rules: (.+)$/gm

/** White space does not count, so a reader who types the same edit gets the same checksum. */
const checksumOf = (text: string): string =>
  [...text.replace(/\s/g, "")].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) >>> 0, 0).toString(16)

/** One note for each edited file: `Campaign, Timeout in src/raft/Election.ts (checksum 1f3a9c07)`. */
export const notesOf = ({ edited, texts }: CompiledRules): Array<string> =>
  edited().map(({ file, names }) =>
    `${names.length === 0 ? "" : `${names.join(", ")} in `}${file} (checksum ${checksumOf(texts[file]!)})`
  )

export const withoutChecksum = (note: string): string => note.replace(/ \(checksum \w+\)$/, "")

export const notesIn = (text: string): Array<string> => Array.from(text.matchAll(comment), ([, note]) => note!)

export const withNotes = (notes: ReadonlyArray<string>, text: string): string =>
  notes.map((note) => `# Made with edited rules: ${note}\n`).join("") + text

/** The comments become blank lines, so that errors keep their line numbers. */
export const withoutNotes = (text: string): string => text.replace(comment, "")
