/** Finds a definition of the proof or of the specification, with the comment that explains it. */
import type { Condition } from "./Counterexample.ts"

/** `texts`: the modules by path. The result is `undefined` for a name that no module defines. */
export const conditionOf = (texts: Readonly<Record<string, string>>, name: string): Condition | undefined => {
  for (const [file, text] of Object.entries(texts)) {
    const lines = text.split("\n")
    const at = lines.findIndex((line) => /^(\w+)(\(.*?\))?\s*==/.exec(line)?.[1] === name)
    if (at < 0) continue
    const first = lines.findLastIndex((line, n) => n < at && !line.startsWith("\\*")) + 1
    return { name, file, line: at + 1, sentence: lines.slice(first, at).map((line) => line.slice(2).trim()).join(" ") }
  }
  return undefined
}
