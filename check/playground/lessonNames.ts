/** A lesson's address is its file's name without the number, as in `#snapshots`. The number says nothing about the order. */
import { editDistance } from "../tools/support/fields.ts"

export const lessonName = (id: string): string => id.replace(/^\d+[a-z]-/, "")

/** The id of the chapter or challenge with this name. */
export const lessonNamed = (name: string, ids: ReadonlyArray<string>): string | undefined =>
  ids.find((id) => lessonName(id) === name)

/** The names that differ from `typed` by a typing error or contain it, the nearest first. */
export const namesNear = (typed: string, ids: ReadonlyArray<string>): ReadonlyArray<string> =>
  ids.map(lessonName)
    .filter((name) => editDistance(typed, name) <= 2 || (typed.length > 2 && name.includes(typed.toLowerCase())))
    .toSorted((a, b) => editDistance(typed, a) - editDistance(typed, b))

/** The pages of docs/learn, each with its lessons in order. A lesson is given by the beginning of its id. */
const chapters: Readonly<Record<string, ReadonlyArray<string>>> = {
  "raft-from-the-start": ["00"],
  "1-elections": ["01", "13a", "13b", "08"],
  "2-replication": ["02", "05", "06", "13c", "13d", "13e", "13f", "13i"],
  "3-crashes": ["03"],
  "4-snapshots": ["07", "13g", "13h"],
  "5-membership": ["09"],
  "6-clients": ["14", "11"],
  "7-reads": ["04", "10"],
  "8-sharding": ["12a", "12c"],
  "9-transactions": ["12b"],
  "10-locks": ["15"]
}

export const chapterNames: ReadonlyArray<string> = Object.keys(chapters)

/** The lesson's chapter of the manual: the name of a page of docs/learn. */
export const chapterOf = (id: string): string | undefined =>
  chapterNames.find((name) => chapters[name]!.some((start) => id.startsWith(start)))

/** "Chapter 6" for `6-clients`. */
export const chapterLabel = (name: string): string =>
  /^\d/.test(name) ? `Chapter ${Number.parseInt(name, 10)}` : "Introduction"

/** Sorts ids by the table of chapters. Throws if a lesson has no place there. */
export const inCourseOrder = (ids: ReadonlyArray<string>): ReadonlyArray<string> => {
  const starts = Object.values(chapters).flat()
  const place = (id: string): number => starts.findIndex((start) => id.startsWith(start))
  const homeless = ids.find((id) => place(id) < 0)
  if (homeless !== undefined) throw new Error(`${homeless}.txt has no chapter in lessonNames.ts`)
  return ids.toSorted().sort((a, b) => place(a) - place(b))
}
