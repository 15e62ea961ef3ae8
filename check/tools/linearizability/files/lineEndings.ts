/** The reason to refuse a text whose lines end in a lone carriage return; `undefined` for any other text. */
export const lineEndingProblem = (text: string): string | undefined => {
  const lines = text.trim()
  return lines.includes("\r") && !lines.includes("\n")
    ? "the lines end in CR: save the file with LF or CRLF"
    : undefined
}
