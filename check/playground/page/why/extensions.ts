/** Which extensions of Figure 2 a run uses. */
import type { Settings } from "../../../../src/raft/Server.ts"
import { pathTo } from "../../../models/scenarios/story/Moment.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"

export type Extension = "PreVote" | "CheckQuorum" | "leases" | "snapshots" | "membership" | "transfer" | "flow control"

/** The extensions that neither the settings nor any step up to `end` use. `plain` is Figure 2's settings. */
export const unusedExtensions = (end: RaftMoment, plain: Settings): ReadonlyArray<Extension> => {
  const { ids, settings } = end
  const events = new Set(pathTo(end).map(({ event }) => event.type))
  const servers = [...end.servers.values()]
  const limits = ["maxBatchBytes", "maxInflight", "maxInflightBytes", "maxUncommittedBytes"] as const
  const isUsed: Readonly<Record<Extension, boolean>> = {
    "PreVote": settings.preVote,
    "CheckQuorum": settings.checkQuorum,
    "leases": (settings.lease ?? 0) > 0,
    "snapshots": events.has("snapshot"),
    "membership": events.has("change")
      || servers.some(({ snapshot }) => snapshot.members.length !== ids.length || snapshot.configuration !== undefined),
    "transfer": events.has("transfer"),
    "flow control": limits.some((limit) => settings[limit] !== plain[limit])
  }
  return (Object.keys(isUsed) as Array<Extension>).filter((extension) => !isUsed[extension])
}
