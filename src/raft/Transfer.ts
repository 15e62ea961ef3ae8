/** Leadership transfer (diss. 3.10). Twin of spec/Transfer.tla. */
import { Campaign, Electors, Eligible } from "./Election.ts"
import { TimeoutNow } from "./Message.ts"
import type { Step, TimeoutNowRequest } from "./Message.ts"
import { lastIndex } from "./Server.ts"
import type { Server, ServerId } from "./Server.ts"

/**
 * The leader `s` tells `j`, whose log is as long as its own, to campaign at once. Those who hear `s` will vote for `j` all the
 * same, so from now on `s` has no lease (diss. 6.4.1), as long as it leads: it can't know when the message arrives.
 */
export const TransferLeadership = (s: Server, j: ServerId): Step | undefined =>
  s.role !== "leader" || !Electors(s).includes(j) || s.matchIndex[j] !== lastIndex(s.log)
    ? undefined
    : { server: { ...s, handedOver: true }, sends: [TimeoutNow(s, j)], resetElectionTimer: false }

/** TimeoutNow, receiver. It counts in the leader's own term only. */
export const HandleTimeoutNowRequest = (s: Server, m: TimeoutNowRequest): Step | undefined =>
  m.term !== s.currentTerm || s.role === "leader" || !Eligible(s) ? undefined : Campaign(s, true)
