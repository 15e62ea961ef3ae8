/**
 * The expiries that subscribers must hear of. The difference between two views hides a key that was set and expired
 * between them, or that expired and was set again, so each entry that expires keys is noted.
 */
import type { Ends } from "../../kv/Map.ts"
import type { Time } from "../../kv/Sessions.ts"
import type { Index } from "../../raft/Server.ts"

/** The entry at `index` has expired those keys of `ends` that end before `time`. */
export interface Expiry {
  readonly index: Index
  readonly ends: Ends
  readonly time: Time
}

function* keysBefore(ends: Ends, time: Time): Generator<string> {
  if ("key" in ends) yield ends.key
  else for (const node of ends.nodes) if (node.least < time) yield* keysBefore(node, time)
}

export function* expiredKeys(expiries: ReadonlyArray<Expiry>): Generator<string> {
  for (const { ends, time } of expiries) yield* keysBefore(ends, time)
}
