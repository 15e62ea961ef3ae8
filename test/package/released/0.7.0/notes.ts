/** The remedy that an undecided key may have. */
import type { KeyResult } from "lockstep/linearizability"

export const remedyFor = (key: KeyResult): string | undefined =>
  key.verdict === "unknown" ? key.note ?? `allow more ${key.reason}` : undefined
