/** What `JSON.parse` does not tell about a text. Lines count from 1. */

/** Whether the text is JSON, or lacks only its end. */
const beginsJson = (text: string): boolean => {
  try {
    JSON.parse(text)
    return true
  } catch (error) {
    const { message } = error as Error
    return message.includes("end of JSON") || Number(/position (\d+)/.exec(message)?.[1]) === text.length
  }
}

/** The line that keeps the text from being JSON. V8 gives no position for an unexpected token, so this bisects the lines. */
export const badLine = (text: string): number => {
  const lines = text.split("\n")
  let [good, bad] = [0, lines.length]
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2)
    if (beginsJson(`${lines.slice(0, middle).join("\n")}\n`)) good = middle
    else bad = middle
  }
  return bad
}

const usualMistakes: ReadonlyArray<readonly [RegExp, string]> = [
  [/^\s*$/, "the file is empty"],
  [/```/, "remove the Markdown fence"],
  [/\/[/*]|#/, "remove the comments"],
  [/['“”]/, "use straight double quotes"],
  [/\b(NaN|Infinity)\b/, "numbers must be finite"],
  [/,\s*[}\]]/, "remove the comma before the closing bracket"]
]

/** The message for a text that is not JSON, with the cause if that is a usual one. */
export const notJson = (text: string): string => {
  const withoutStrings = text.replace(/"(?:[^"\\\n]|\\.)*"/g, '""')
  const cause = usualMistakes.find(([pattern]) => pattern.test(withoutStrings))?.[1]
  return cause === undefined ? "not JSON" : `not JSON: ${cause}`
}

export interface RepeatedField {
  readonly path: ReadonlyArray<string>
  readonly line: number
}

/** The fields of valid JSON that replace an earlier field of the same object. */
export const repeatedFields = (text: string): ReadonlyArray<RepeatedField> => {
  const repeated: Array<RepeatedField> = []
  /** The names so far in each enclosing object. */
  const objects: Array<Array<string>> = []
  for (const { 0: token, 1: string, 2: colon, index } of text.matchAll(/("(?:[^"\\]|\\.)*")(\s*:)?|[{}]/g)) {
    if (token === "{") objects.push([])
    if (token === "}") objects.pop()
    if (colon === undefined) continue
    const [names, name] = [objects.at(-1)!, JSON.parse(string!) as string]
    names.push(name)
    if (names.indexOf(name) === names.length - 1) continue
    repeated.push({ path: objects.map((all) => all.at(-1)!), line: text.slice(0, index).split("\n").length })
  }
  return repeated
}
