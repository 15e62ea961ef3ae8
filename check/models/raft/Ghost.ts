/** Ghost state: the history that a proof records for a step of any kind. */
import { ReadIndex } from "../../../src/raft/Read.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { BeginRead, Remember } from "../../../src/raft/World.ts"
import type { Ghost } from "../../../src/raft/World.ts"

/** The ghost state after this action of spec/World.tla has changed a server to `after`. */
export const remembered = (ghost: Ghost, after: Server, action: string | undefined): Ghost =>
  action === "ReadAction" ? BeginRead(ghost, ReadIndex(after)!) : Remember(ghost, after)
