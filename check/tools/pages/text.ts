/** Plain text: tables and numbers. */

/** Columns padded to their widest cell; those whose cells are all numbers are set flush right. */
export const table = (head: ReadonlyArray<string>, rows: ReadonlyArray<ReadonlyArray<string>>): string => {
  const widths = head.map((h, c) => Math.max(h.length, ...rows.map((r) => (r[c] ?? "").length)))
  const right = head.map((_, c) => rows.every((r) => /^(-|[\d,.]+)?( s)?$/.test(r[c] ?? "")))
  const line = (cells: ReadonlyArray<string>) =>
    widths.map((w, c) => right[c] ? (cells[c] ?? "").padStart(w) : (cells[c] ?? "").padEnd(w)).join("  ").trimEnd()
  return [line(head), widths.map((w) => "─".repeat(w)).join("  "), ...rows.map(line)].join("\n")
}

/** 1234567 as 1,234,567. (Without the tables of the world's languages, which take a while to load.) */
export const grouped = (n: number): string => String(Math.round(n)).replaceAll(/\B(?=(?:\d{3})+$)/g, ",")

/** `1 state`, `2 states`, `1,000 entries`. */
export const amount = (n: number, noun: string): string =>
  `${grouped(n)} ${n === 1 ? noun : noun.replace(/(?<=[^aeiou])y$/, "ie")}${n === 1 ? "" : "s"}`

export const seconds = (s: number): string => `${s.toFixed(1)} s`

/** Words packed into lines of at most `width` characters; longer ones are broken, after a box or comma if they have any. */
export const wrap = (words: ReadonlyArray<string>, width: number): Array<string> => {
  const lines: Array<string> = []
  let line = ""
  const add = (piece: string, glue: string) => {
    if (line !== "" && line.length + glue.length + piece.length > width) {
      lines.push(line)
      line = ""
    }
    line = line === "" ? piece : line + glue + piece
    while (line.length > width) {
      lines.push(line.slice(0, width))
      line = line.slice(width)
    }
  }
  for (const word of words) {
    if (word.length <= width) add(word, " ")
    else word.split(/(?<=\](?=\[)|,)/).forEach((piece, n) => add(piece, n === 0 ? " " : ""))
  }
  if (line !== "") lines.push(line)
  return lines
}

/** Controls, characters without a shape, and all spaces but the ordinary one. */
const unseen = /(?! )[\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u

const isNormal = (text: string): boolean => text.normalize() === text

/**
 * Escapes the characters that could drive a terminal, or make different texts look the same. An "e" with a combining
 * accent looks like "é", so a letter that is not in Unicode's NFC has its marks escaped. The escapes are JSON's.
 */
export const printable = (line: string): string => {
  if (!/[^ -~]/.test(line) || (!unseen.test(line) && isNormal(line))) return line
  return line.replaceAll(/.[\p{M}\u1160-\u11ff]+|[^ -~]/gsu, (letter) =>
    Array.from(letter, (c, n) =>
      unseen.test(c) || !isNormal(n === 0 ? c : letter)
        ? c.replaceAll(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`)
        : c).join(""))
}

/** Like `printable`, but line breaks and tabs stay. A JSON document keeps its values. */
export const printableText = (text: string): string => text.replaceAll(/[^\t\n]+/g, printable)

const rightToLeft = String.raw`[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]`
const hasRightToLeft = new RegExp(rightToLeft, "u")

/** A JSON string, which may be cut off by the end of its line. Of a string that holds a document, its inner strings. */
const jsonString = String.raw`(?<=^|[\s(\[{,:"])(\\?")(?![\[{])((?:[^"\\\n]|\\.)*?)(?=\1|$)\1?`
/** Right-to-left words outside of a string, with the numbers and punctuation between them. */
const bareWords = String.raw`${rightToLeft}(?:[^\n"A-Za-z()\[\]{}]*${rightToLeft})?`
const isolatable = new RegExp(`${jsonString}|${bareWords}`, "gmu")

/**
 * Puts each value that has a right-to-left script, such as Hebrew, between the isolates U+2068 and U+2069. Without
 * them, a browser reverses the numbers and punctuation around it, and shows `[1 3 2]` as `[2 3 1]`.
 */
export const isolated = (text: string): string =>
  !hasRightToLeft.test(text) ? text : text.replaceAll(isolatable, (all, quote: string = "", value: string = all) =>
    hasRightToLeft.test(value) ? `${quote}\u2068${value}\u2069${all.slice(quote.length + value.length)}` : all)
