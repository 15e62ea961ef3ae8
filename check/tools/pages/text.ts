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

/** Writes control characters as escapes, so that a name or a message cannot drive a terminal. */
export const printable = (line: string): string =>
  line.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, (character) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)

/** Like `printable`, but line breaks and tabs stay. A JSON document keeps its values, because the escapes are JSON's. */
export const printableText = (text: string): string => text.replaceAll(/[^\t\n -~]+/g, printable)

const rightToLeft = String.raw`\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}`

/**
 * Words in a right-to-left script, such as Hebrew. A browser reverses the numbers and punctuation that follow them,
 * and shows `[1 3 2]` as `[2 3 1]`, unless the words are isolated.
 */
export const rightToLeftWords = new RegExp(String.raw`([${rightToLeft}](?:[ \p{M}\p{Join_C}]*[${rightToLeft}])*)`, "gu")
