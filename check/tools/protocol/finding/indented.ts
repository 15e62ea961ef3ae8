/** Breaks the text of a large value into indented lines. */

/** A string, a bracket, a separator, or other text. */
const token = /"(?:[^"\\]|\\.)*"|[[\]{}]|, |[^"[\]{},]+|[^]/g

/** A group in brackets stays on one line if that line is at most `width` long. Otherwise each item gets a line. */
export const indented = (text: string, width: number): string => {
  const tokens = text.match(token) ?? []
  const open: Array<{ readonly start: number; readonly offset: number }> = []
  const lengths = new Map<number, number>()
  let offset = 0
  for (const [index, piece] of tokens.entries()) {
    if (piece === "[" || piece === "{") open.push({ start: index, offset })
    offset += piece.length
    const group = piece === "]" || piece === "}" ? open.pop() : undefined
    if (group !== undefined) lengths.set(group.start, offset - group.offset)
  }
  const broken: Array<boolean> = []
  const newLine = () => `\n${"  ".repeat(broken.length)}`
  return tokens.map((piece, index) => {
    if (lengths.has(index)) {
      const isLong = broken.at(-1) !== false && 2 * broken.length + lengths.get(index)! > width
      broken.push(isLong)
      return isLong ? piece + newLine() : piece
    }
    if (piece === "]" || piece === "}") return broken.pop() ? newLine() + piece : piece
    return piece === ", " && broken.at(-1) ? `,${newLine()}` : piece
  }).join("")
}
