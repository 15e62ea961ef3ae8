/** Leadership transfer (diss. 3.10). Twin of spec/Transfer.tla. */
import { Campaign, Electors, Eligible } from "./Election.ts"
import { TimeoutNow } from "./Message.ts"
import type { Step, TimeoutNowRequest } from "./Message.ts"
import { lastIndex } from "./Server.ts"
import type { Server, ServerId } from "./Server.ts"

/**
 * The leader `s` tells `j`, whose log is as long as its own, to start an election at once. Servers vote for `j` even
 * while they hear from `s`, and `s` cannot know when the message arrives. So `s` has no lease for the rest of its
 * leadership (diss. 6.4.1).
 */
export const TransferLeadership = (s: Server, j: ServerId): Step | undefined =>
  s.role !== "leader" || !Electors(s).includes(j) || s.matchIndex[j] !== lastIndex(s.log)
    ? undefined
    : { server: { ...s, handedOver: true }, sends: [TimeoutNow(s, j)], resetElectionTimer: false }

/** TimeoutNow, receiver. The message is valid only in the leader's own term. */
export const HandleTimeoutNowRequest = (s: Server, m: TimeoutNowRequest): Step | undefined =>
  m.term !== s.currentTerm || s.role === "leader" || !Eligible(s) ? undefined : Campaign(s, true)
