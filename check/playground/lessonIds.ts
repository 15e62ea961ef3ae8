import { readdirSync } from "node:fs"
import { join } from "node:path"
import { inCourseOrder } from "./lessonNames.ts"

/** The ids of all chapters and challenges, in the order of the course. Reading them needs no build of the page. */
export const lessonIds = (): ReadonlyArray<string> =>
  inCourseOrder(
    readdirSync(join(import.meta.dirname, "lessons"))
      .filter((file) => file.endsWith(".txt"))
      .map((file) => file.slice(0, -".txt".length))
  )
