/** Words the error of an edit so that it names a line that the user has changed. */
import { commonEnds } from "./lineChanges.ts"

/** A file's text before and after the edit. */
export interface Edit {
  readonly file: string
  readonly before: string
  readonly after: string
}

/** A parser notices a missing bracket only many lines later. */
const missingBracket = ({ after, before }: Edit): string | undefined => {
  const added = (bracket: string): number => after.split(bracket).length - before.split(bracket).length
  const [open, close] = ["{}", "()", "[]"].find((pair) => added(pair[0]!) !== added(pair[1]!)) ?? ""
  if (open === undefined || close === undefined) return undefined
  return added(open) > added(close)
    ? `a "${open}" has no matching "${close}"`
    : `a "${close}" has no matching "${open}"`
}

/** One line that begins with `file:line`. */
export const placeError = (edit: Edit, error: unknown): string => {
  const [before, after] = [edit.before.split("\n"), edit.after.split("\n")]
  const { end, start } = commonEnds(before, after)
  const [first, last] = [start + 1, Math.max(start + 1, after.length - end)]
  const [message = ""] = (error instanceof Error ? error.message : String(error)).split("\n")
  const [, file, line] = /^(\S+\.ts):(\d+)/.exec(message) ?? []
  const isTouched = file === edit.file && first <= Number(line) && Number(line) <= last
  const bracket = error instanceof Error && error.cause instanceof SyntaxError ? missingBracket(edit) : undefined
  if (bracket !== undefined) return `${edit.file}:${isTouched ? line : first}: after this change, ${bracket}`
  if (isTouched) return message
  return `${edit.file}:${first}: ${file === undefined ? "" : "this change causes an error at "}${message}`
}
