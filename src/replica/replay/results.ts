/** What a server records of a command's result, and whether a replay gives the same result. */
import { crc32 } from "node:zlib"
import type { Response } from "../../kv/Map.ts"
import { changeOf } from "../machine/changeOf.ts"
import { agreedPart, outcomeText } from "../machine/responses.ts"

/**
 * `=` and the JSON of a result, `!` for a throw, or nothing for an entry without a response. A long result is `#` and a
 * checksum, with `{` in between if it may have objects.
 */
export type Recorded = string

const maxLength = 256

export const recordOf = (response: Response, version: number): Recorded => {
  const text = outcomeText(response)
  return text.length <= maxLength ? text : `#${text.includes("{") ? "{" : ""}${crc32(agreedPart(response, version))}`
}

const mayHaveObjects = (result: Recorded): boolean => result.includes("{")

/** The order of fields does not count. `mayGrow`: a later version gave `later`, and may have added fields to objects. */
export const isSameResult = (earlier: Recorded, later: Recorded, mayGrow: boolean): boolean => {
  if (earlier === later) return true
  if (!mayHaveObjects(earlier) || !mayHaveObjects(later)) return false
  if (earlier.startsWith("#") || later.startsWith("#")) return mayGrow
  return changeOf(JSON.parse(earlier.slice(1)), JSON.parse(later.slice(1)), mayGrow) === undefined
}
