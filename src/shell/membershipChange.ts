/** The one definition of "has had a membership change". Until its first change, a log's founders are its voters. */
import { configurationIndex, lastIndex, namedBy } from "../raft/Server.ts"
import type { Configuration, Log, Snapshot } from "../raft/Server.ts"

/** Each change that a server proposes has addresses, so a mere list of voters precedes the first one. */
export const isChanged = (configuration: Configuration): boolean => namedBy(configuration).configuration !== undefined

/** Whether the log has a change among its entries, or in its snapshot, which stores a configuration only if `isChanged`. */
export const hasConfiguration = (
  { log, snapshot }: { readonly log: Log; readonly snapshot: Snapshot | null }
): boolean => configurationIndex(log, lastIndex(log)) > log.lastIncludedIndex || snapshot?.configuration !== undefined
