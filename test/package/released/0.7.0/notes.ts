/** The remedy that an undecided key may have. */
import type { KeyResult, OnlineKeyResult } from "lockstep/linearizability"

export const remedyFor = (key: KeyResult | OnlineKeyResult): string | undefined =>
  key.verdict === "unknown" ? key.note ?? `allow more ${key.reason}` : undefined
