/**
 * Tries AE5 on a server outside the run. A leader that always sends all its entries never has a commit index beyond its
 * request, so no run of such a Raft shows whether its followers know the rule.
 */
import { type Fault, fault } from "./Fault.ts"
import type { Tracer } from "./Tracer.ts"
import type { Instance, Message } from "./Turn.ts"

const ignore = (): void => {}
const host = { send: ignore, apply: ignore, acknowledge: ignore, random: (): number => 0.5 }

/** `call` has set a follower's commit index in the run. A class that cannot be built alone is not judged. */
export const shortRequestFault = ({ Untraced }: Tracer, call: Fault["call"]): Fault | undefined => {
  const saved = { term: 1, vote: null, snapshot: [0, 0], snapshotSum: 0, log: [[1, 1], [1, 2]] }
  const request: Message = { type: "AppendEntries", from: 2, term: 2, prev: [1, 1], entries: [], commit: 2 }
  try {
    const server = new Untraced(1, [2, 3], saved, host) as Instance & { receive(message: Message): void }
    if (server.commit !== 0) return undefined
    server.receive(request)
    if (Number(server.commit) !== 2) return undefined
  } catch {
    return undefined
  }
  const action =
    "would commit beyond the end of a request. In a separate test, a follower has the entries 1/1 and 2/1, "
    + "and receives prev 1/1, no entries and commit 2. It commits its entry 2, which the leader of term 2 may not have"
  return fault("Fig2.AE5", call, action)
}
