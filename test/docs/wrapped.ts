/** Wraps at 120 columns. A name in backticks and a link's text may break at a space. */
export const wrapped = (text: string, indent = ""): string =>
  text.split(" ").reduce((lines, word) => {
    const width = lines.length - lines.lastIndexOf("\n") + word.length
    return `${lines}${width > 120 ? `\n${indent}` : " "}${word}`
  })
