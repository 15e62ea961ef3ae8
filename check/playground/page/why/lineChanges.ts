/** The changes of a model's step, from the lines of its state that the step removed and added. */
import type { Change } from "./stepText.ts"

const commonStart = (a: ReadonlyArray<string>, b: ReadonlyArray<string>): number => {
  let n = 0
  while (n < a.length && a[n] === b[n]) n++
  return n
}

/** The number of words that two lines share at their start, and of further words that they share at their end. */
export const commonEnds = (a: ReadonlyArray<string>, b: ReadonlyArray<string>): Record<"start" | "end", number> => {
  const start = commonStart(a, b)
  return { start, end: commonStart(a.slice(start).reverse(), b.slice(start).reverse()) }
}

/** The words in which two versions of a line differ, under the line's subject and the word before the difference. */
const difference = (old: ReadonlyArray<string>, now: ReadonlyArray<string>): Change => {
  const { end, start } = commonEnds(old, now)
  const middle = (words: ReadonlyArray<string>) => words.slice(start, words.length - end).join(" ") || "none"
  const field = start <= 4 ? now.slice(0, start) : [...now.slice(0, 2), "…", now[start - 1]]
  return { field: field.join(" "), before: middle(old), after: middle(now) }
}

/** Pairs the lines that begin with the same words, the most similar first. Other lines are new or gone. */
export const lineChanges = (
  lines: Readonly<Record<"removed" | "added", ReadonlyArray<string>>>
): ReadonlyArray<Change> => {
  const [removed, added] = [lines.removed, lines.added].map((some) => new Set(some.map((line) => line.split(" "))))
  const pairs = [...added!]
    .flatMap((now) => [...removed!].map((old) => ({ old, now, shared: commonStart(old, now) })))
    .filter(({ shared }) => shared > 0)
    .sort((a, b) => b.shared - a.shared)
  const changes: Array<Change> = []
  for (const { now, old } of pairs) {
    if (!added!.has(now) || !removed!.delete(old)) continue
    added!.delete(now)
    changes.push(difference(old, now))
  }
  return [
    ...changes,
    ...[...added!].map((words) => ({ field: "new:", after: words.join(" ") })),
    ...[...removed!].map((words) => ({ field: "gone:", after: words.join(" ") }))
  ]
}
