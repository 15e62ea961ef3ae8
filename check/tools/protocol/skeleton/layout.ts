/** The line breaks, comments and identifiers of generated TypeScript. */

const width = 120

/** `open`, the items and `close` on one line if they fit, and else one item a line. */
export const listLines = (open: string, items: ReadonlyArray<string>, close: string): ReadonlyArray<string> => {
  const padding = open.endsWith("{") ? " " : ""
  const line = `${open}${padding}${items.join(", ")}${padding}${close}`
  if (line.length <= width) return [line]
  return [open, ...items.map((item, k) => `  ${item}${k < items.length - 1 ? "," : ""}`), close]
}

/** Text of any origin as line comments. JavaScript also ends a line at U+2028 and U+2029. */
export const commentLines = (text: string): ReadonlyArray<string> =>
  text.split(/\r\n|[\n\r\u2028\u2029]/).map((line) => `// ${line}`.trimEnd())

export const indented = (lines: ReadonlyArray<string>, depth = 1): ReadonlyArray<string> =>
  lines.map((line) => line === "" ? "" : "  ".repeat(depth) + line)

/** The words that JavaScript reserves, and those that the generated file uses. */
const reserved = new Set(
  `arguments await break case catch class const continue debugger default delete do else enum eval export extends false
  finally for function if implements import in instanceof interface let new null package private protected public return
  static super switch this throw true try typeof undefined var void while with yield
  Error Map Set each init nil s todo twin`.split(/\s+/)
)

/** An identifier for a TLA+ name, which is then added to `taken`. */
export const identifier = (name: string, taken: Set<string>): string => {
  const stem = name.replaceAll(/\W/g, "_").replace(/^(?=\d|$)/, "_")
  let chosen = stem
  for (let n = 2; reserved.has(chosen) || taken.has(chosen); n++) chosen = `${stem}${n}`
  taken.add(chosen)
  return chosen
}
