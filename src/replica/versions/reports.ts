/** A member's report of a rehearsal. `src/shell/control/surveys.ts` has its grammar and its decoder. */
import { netstring } from "../../kv/Netstrings.ts"
import type { Rehearsal } from "../../shell/control/surveys.ts"

export type { Rehearsal }

export const rehearsalText = (rehearsal: Rehearsal): string => {
  if (rehearsal.type === "failed") return `failed ${netstring(rehearsal.reason)}`
  if (rehearsal.type !== "migrated") return `${rehearsal.type} `
  return `migrated ${rehearsal.digests.length} ${rehearsal.digests.map(netstring).join("")}`
}
