import { readdirSync } from "node:fs"
import { join } from "node:path"

/** The ids of all chapters and challenges, in order. Reading them needs no build of the page. */
export const lessonIds = (): ReadonlyArray<string> =>
  readdirSync(join(import.meta.dirname, "lessons"))
    .filter((file) => file.endsWith(".txt"))
    .map((file) => file.slice(0, -".txt".length))
    .toSorted()
