/** The note of a search that has not used the threads that it was given. */
import { withNotes } from "../finding/index.ts"
import type { Finding } from "../finding/index.ts"

export const alone = (finding: Finding, reason: string | undefined): Finding =>
  withNotes(finding, reason === undefined ? [] : [`the search ran in one thread, because ${reason}`])
