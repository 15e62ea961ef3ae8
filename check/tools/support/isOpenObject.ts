/** Whether the text begins an object and ends before its last brace, as a line does that a crash has torn. */
export const isOpenObject = (text: string): boolean => {
  let [depth, isQuoted] = [0, false]
  for (let k = 0; k < text.length; k++) {
    if (isQuoted && text[k] === "\\") k++
    else if (text[k] === '"') isQuoted = !isQuoted
    else if (!isQuoted && text[k] === "{") depth++
    else if (!isQuoted && text[k] === "}") depth--
    if (depth === 0) return false
  }
  return depth > 0
}
