/** The line breaks, comments and identifiers of generated TypeScript. */

const width = 120

/** `open`, the items and `close` on one line if they fit, and else one item a line. */
export const listLines = (open: string, items: ReadonlyArray<string>, close: string): ReadonlyArray<string> => {
  const padding = open.endsWith("{") ? " " : ""
  const line = `${open}${padding}${items.join(", ")}${padding}${close}`
  if (line.length <= width) return [line]
  return [open, ...items.map((item, k) => `  ${item}${k < items.length - 1 ? "," : ""}`), close]
}

/** The positions of a pair of brackets, and of the separators directly between them. */
const groupsOf = (line: string): ReadonlyArray<ReadonlyArray<number>> => {
  const open: Array<Array<number>> = []
  const groups: Array<Array<number>> = []
  for (const { 0: token, index } of line.matchAll(/"(?:[^"\\]|\\.)*"|=>|[[\]{}<>,;]/g)) {
    if (/^[[{<]$/.test(token)) open.push([])
    if (token.length === 1) open.at(-1)?.push(index)
    const closed = /^[\]}>]$/.test(token) ? open.pop() : undefined
    if (closed !== undefined && token !== ">") groups.push(closed)
  }
  return groups
}

/** A line of code that is too long is broken inside its widest brackets, one item a line. */
export const wrapped = (line: string): ReadonlyArray<string> => {
  if (line.length <= width || line.trimStart().startsWith("//")) return [line]
  const span = (group: ReadonlyArray<number>) => group.at(-1)! - group[0]!
  const cuts = groupsOf(line).toSorted((a, b) => span(b) - span(a))[0]
  if (cuts === undefined || span(cuts) < width / 4) return [line]
  const margin = line.slice(0, line.search(/\S/))
  const ends = [...cuts.slice(1, -1).map((separator) => separator + 1), cuts.at(-1)!]
  const items = ends.map((end, k) => `${margin}  ${line.slice(cuts[k]! + 1, end).trim()}`)
  return [line.slice(0, cuts[0]! + 1), ...items, margin + line.slice(cuts.at(-1))].flatMap(wrapped)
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
