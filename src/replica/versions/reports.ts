/**
 * A member's report of a rehearsal, in the tokens of `src/kv/Netstrings.ts`.
 *
 *     rehearsal = "pending" | "missed" | "failed" reason | "migrated" count digest*
 */
import { netstring } from "../../kv/Netstrings.ts"
import type { Reader } from "../../kv/Netstrings.ts"

/** `missed`: the member's state had changed again when the question arrived. */
export type Rehearsal =
  | { readonly type: "pending" | "missed" }
  | { readonly type: "failed"; readonly reason: string }
  | { readonly type: "migrated"; readonly digests: ReadonlyArray<string> }

/** What the leader reads. `unable`: the member has answered without a rehearsal, as Lockstep 0.3.0 does. */
export type Rehearsed = Rehearsal | { readonly type: "unable" }

export const rehearsalText = (rehearsal: Rehearsal): string => {
  if (rehearsal.type === "failed") return `failed ${netstring(rehearsal.reason)}`
  if (rehearsal.type !== "migrated") return `${rehearsal.type} `
  return `migrated ${rehearsal.digests.length} ${rehearsal.digests.map(netstring).join("")}`
}

export const readRehearsal = (reader: Reader): Rehearsed => {
  if (reader.done) return { type: "unable" }
  const type = reader.word()
  if (type === "pending" || type === "missed") return { type }
  if (type === "failed") return { type, reason: reader.text() }
  if (type === "migrated") return { type, digests: [...reader.many(() => reader.text())] }
  throw new SyntaxError("its kind is unknown")
}
