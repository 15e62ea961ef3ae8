/** A lesson's address is its file's name without the number, so it survives a new order: `#snapshots`. */

export const lessonName = (id: string): string => id.replace(/^\d+[a-z]-/, "")

/** The id of the chapter or challenge with this name. */
export const lessonNamed = (name: string, ids: ReadonlyArray<string>): string | undefined =>
  ids.find((id) => lessonName(id) === name)
