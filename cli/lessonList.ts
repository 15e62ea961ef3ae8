import { lessonIds } from "../check/playground/lessonIds.ts"
import { chapterNames, chapterOf, lessonName } from "../check/playground/lessonNames.ts"

const width = 100

/** The lessons' names for `--help`, in a row for each chapter of the course. */
export const lessonList = (): string => {
  const ids = lessonIds()
  const indent = Math.max(...chapterNames.map((name) => name.length)) + 4
  const line = new RegExp(`\\S.{0,${width - indent - 3}}(?= |$)`, "g")
  return chapterNames.flatMap((chapter) => {
    const names = ids.filter((id) => chapterOf(id) === chapter).map(lessonName).join(", ")
    return (names.match(line) ?? []).map((text, n) => (n === 0 ? `  ${chapter}` : "").padEnd(indent) + text)
  }).join("\n")
}
