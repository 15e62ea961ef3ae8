/**
 * The decoder of the messages that ask the members which programs they run, and how their rehearsals have ended
 * (`src/replica/versions/Surveyor.ts`). They are in the tokens of `src/kv/Netstrings.ts`.
 *
 *     message   = "^?" round (index obstacle)?                     the obstacle may be empty
 *               | "^!" round version commands stored rehearsal?    a rehearsal if the question has an index
 *     rehearsal = "pending" | "missed" | "failed" reason | "migrated" count digest*
 */
import { Reader } from "../../kv/Netstrings.ts"
import type { Index } from "../../raft/Server.ts"

/** `missed`: the member's state had changed again when the question arrived. */
export type Rehearsal =
  | { readonly type: "pending" | "missed" }
  | { readonly type: "failed"; readonly reason: string }
  | { readonly type: "migrated"; readonly digests: ReadonlyArray<string> }

export interface SurveyQuestion {
  readonly type: "question"
  readonly round: string
  /** The index to rehearse; 0: none. */
  readonly index: Index
  readonly obstacle: string | undefined
}

export interface SurveyReport {
  readonly type: "report"
  readonly round: string
  readonly program: { readonly version: number; readonly commands: string }
  readonly stored: number
  /** `undefined` without a rehearsal, or for a result that only a later version knows. The rest of the report still counts. */
  readonly rehearsal: Rehearsal | undefined
}

const readRehearsal = (reader: Reader): Rehearsal | undefined => {
  if (reader.done) return undefined
  const type = reader.word()
  if (type === "pending" || type === "missed") return { type }
  if (type === "failed") return { type, reason: reader.text() }
  return type === "migrated" ? { type, digests: [...reader.many(() => reader.text())] } : undefined
}

export const decodeSurvey = (body: string): SurveyQuestion | SurveyReport | undefined => {
  const reader = new Reader(body.slice(1))
  const round = reader.text()
  if (body[0] === "?") {
    return reader.done
      ? { type: "question", round, index: 0, obstacle: undefined }
      : { type: "question", round, index: reader.number(), obstacle: reader.text() || undefined }
  }
  if (body[0] !== "!") return undefined
  const program = { version: reader.number(), commands: reader.text() }
  const stored = reader.number()
  return { type: "report", round, program, stored, rehearsal: readRehearsal(reader) }
}
