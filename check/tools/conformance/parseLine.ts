/** Parses the text of a line into an observation; docs/check/adapters.md defines the format. */
import { whose } from "../linearizability/files/formats/wrongCommandHint.ts"
import { otherName } from "./fieldNames.ts"
import type { Id, Observation } from "./Observation.ts"

/** Why a text is no line of a server. */
export class LineError extends Error {}

const most = Number.MAX_SAFE_INTEGER

const wrong = (field: string, expected: string, found: unknown): never => {
  const text = JSON.stringify(found) ?? "nothing"
  throw new LineError(`${field}: expected ${expected}, and found ${text.length > 60 ? `${text.slice(0, 60)}…` : text}`)
}

const natural = (field: string, value: unknown): number =>
  typeof value === "number" && value >= 0 && value <= most && Number.isInteger(value)
    ? value
    : wrong(field, "a whole number from 0 on", value)

const optional = (
  field: string,
  value: unknown
): number => (value === undefined || value === null ? 0 : natural(field, value))

const flag = (field: string, value: unknown): boolean =>
  value === undefined || value === null
    ? false
    : typeof value === "boolean"
    ? value
    : wrong(field, "true or false", value)

const idOf = (field: string, value: unknown): Id =>
  (typeof value === "string" && value !== "") || (typeof value === "number" && Number.isInteger(value))
    ? String(value)
    : wrong(field, "a server's name or number", value)

/** Nobody, as Go, Java and Rust say it. */
const isNobody = (value: unknown): boolean =>
  value === undefined || value === null || value === "" || value === -1 || value === false

const listOf = (
  field: string,
  value: unknown
): ReadonlyArray<unknown> => (Array.isArray(value) ? value : wrong(field, "a list", value))

const pairOf = (field: string, value: unknown): readonly [unknown, unknown] =>
  Array.isArray(value) && value.length === 2
    ? value as unknown as readonly [unknown, unknown]
    : wrong(field, "[index, term]", value)

/** One majority or, while the configuration changes by joint consensus, two. */
const membersOf = (value: unknown): Observation["members"] | undefined => {
  if (value === undefined || value === null) return undefined
  const list = listOf("members", value)
  if (list.length === 0) return undefined
  // A list that Go has left empty is null.
  const groups = list.every((group) => group === null || Array.isArray(group))
    ? list.map((group) => (group ?? []) as ReadonlyArray<unknown>)
    : [list]
  return groups.filter((group) => group.length > 0).map((group) => group.map((id) => idOf("members", id)))
}

const writtenOf = (line: Readonly<Record<string, unknown>>): Observation["written"] => {
  if (line["from"] === undefined || line["from"] === null) {
    return line["entries"] === undefined || line["entries"] === null
      ? undefined
      : wrong("from", "the index of the first of these entries", line["from"])
  }
  const entries = listOf("entries", line["entries"] ?? []).map((entry) => {
    const [term, value, changesMembers] = Array.isArray(entry) ? entry as ReadonlyArray<unknown> : [entry]
    return {
      term: natural("entries", term),
      value: value === undefined || value === null
        ? undefined
        : typeof value === "string"
        ? value
        : JSON.stringify(value),
      changesMembers: flag("entries", changesMembers)
    }
  })
  return {
    from: natural("from", line["from"]) || wrong("from", "an index from 1 on", 0),
    entries,
    snapshot: optional("snapshot", line["snapshot"])
  }
}

/** A line as JSON has it. */
export type Fields = Readonly<Record<string, unknown>>

/** Throws a `SyntaxError` if the text isn't JSON, and a `LineError` if it isn't an object. */
export const fieldsOf = (text: string): Fields => {
  const found: unknown = JSON.parse(text)
  const isObject = typeof found === "object" && found !== null && !Array.isArray(found)
  return isObject ? found as Fields : wrong("the line", "a JSON object", found)
}

/** What a line tells, but for the members where it doesn't say them: those that `members` has. Throws a `LineError`. */
export const parseObservation = (
  text: string,
  file: string,
  line: number,
  members: Observation["members"]
): Observation => observationFrom(fieldsOf(text), file, line, members)

/** The same for a line that is already parsed. */
export const observationFrom = (
  it: Fields,
  file: string,
  line: number,
  members: Observation["members"]
): Observation => {
  const another = it["node"] === undefined ? whose(it, "conform") : ""
  if (another !== "") throw new LineError(`not a line of a server${another}`)
  if (it["node"] === undefined || it["term"] === undefined || it["last"] === undefined) {
    for (const field of ["node", "term", "last"] as const) {
      const other = it[field] === undefined ? otherName(field, Object.keys(it)) : undefined
      if (other !== undefined) throw new LineError(`the line has no "${field}", and "${other}" is ignored`)
    }
  }
  const node = idOf("node", it["node"])
  const [index, lastTerm] = pairOf("last", it["last"])
  const last = [natural("last", index), natural("last", lastTerm)] as const
  const term = natural("term", it["term"])
  if (last[0] === 0 && last[1] !== 0) wrong("last", "[0, 0] of an empty log, and else an index from 1 on", last)
  const written = it["from"] === undefined && it["entries"] === undefined ? undefined : writtenOf(it)
  if (written !== undefined && written.from + written.entries.length - 1 > last[0]) {
    throw new LineError(
      `entries: ${written.entries.length} from index ${written.from} on, where the last one is ${last[0]}`
    )
  }
  const hasSaved = it["saved"] !== undefined && it["saved"] !== null
  return {
    node,
    term,
    vote: isNobody(it["vote"]) ? undefined : idOf("vote", it["vote"]),
    leader: flag("leader", it["leader"]),
    last,
    saved: hasSaved ? Math.min(natural("saved", it["saved"]), last[0]) : last[0],
    hasSaved: hasSaved || undefined,
    commit: optional("commit", it["commit"]),
    applied: it["applied"] === undefined || it["applied"] === null ? undefined : natural("applied", it["applied"]),
    restart: flag("restart", it["restart"]),
    members: membersOf(it["members"]) ?? members,
    written,
    file,
    line
  }
}
