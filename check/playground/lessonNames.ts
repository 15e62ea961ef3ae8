/** A lesson's address is its file's name without the number, so it survives a new order: `#snapshots`. */

export const lessonName = (id: string): string => id.replace(/^\d+[a-z]-/, "")

/** The id of the chapter or challenge with this name. */
export const lessonNamed = (name: string, ids: ReadonlyArray<string>): string | undefined =>
  ids.find((id) => lessonName(id) === name)

/** The pages of docs/learn, each with the ids of the lessons that it explains. */
const chapters: Readonly<Record<string, RegExp>> = {
  "raft-from-the-start": /^00/,
  "1-elections": /^(01|08|13[ab])/,
  "2-replication": /^(02|05|06|13[c-fi])/,
  "3-crashes": /^03/,
  "4-snapshots": /^(07|13[gh])/,
  "5-membership": /^09/,
  "6-clients": /^(11|14)/,
  "7-reads": /^(04|10)/,
  "8-sharding": /^12[ac]/,
  "9-transactions": /^12b/,
  "10-locks": /^15/
}

export const chapterNames: ReadonlyArray<string> = Object.keys(chapters)

/** The lesson's chapter of the manual: the name of a page of docs/learn. */
export const chapterOf = (id: string): string | undefined => chapterNames.find((name) => chapters[name]!.test(id))
