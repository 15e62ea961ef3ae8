/** One step, with where the log changed: what the incremental checks look at. */
import type { Taken } from "../../models/scenarios/cluster/Cluster.ts"
import type { Index } from "../../../src/raft/Server.ts"

export interface Change {
  readonly taken: Taken
  /** The first index that holds another entry than before, or that only one of the two logs has; Infinity: none. */
  readonly firstChanged: Index
}
