/** The ReadIndex reads of a run, and the values that they return. */
import { decode } from "../../../../src/kv/Encoding.ts"
import { valueOf } from "../../../../src/kv/Map.ts"
import { ReadIndex } from "../../../../src/raft/Read.ts"
import type { Server } from "../../../../src/raft/Server.ts"
import { ConfirmedBy } from "../../../../src/raft/Vouch.ts"
import { MachineAt } from "../../../../src/raft/World.ts"
import type { Cluster } from "../cluster/Cluster.ts"
import { mapAt } from "./Answers.ts"
import type { Around, ClientRead, RaftEvent } from "./Moment.ts"

/** A read returns the state at its read index, the oldest state that the protocol allows. */
const valueAt = (leader: Server, { index, key }: ClientRead): string | null => {
  const applied = MachineAt(leader, leader.lastApplied).slice(0, index)
  if (key !== undefined) return valueOf(mapAt(applied).kv.data, key)
  return applied.findLast((value) => value !== "" && decode(value) === undefined) ?? null
}

/** The reads after these steps: a read of `key` may begin, and the leaders reply where they can. */
export const readsAfter = (
  reads: ReadonlyArray<ClientRead>,
  cluster: Cluster,
  steps: RaftEvent["steps"],
  depth: number,
  key: string | undefined,
  around: Around
): ReadonlyArray<ClientRead> => {
  const begun = steps
    .filter(({ label }) => label === "ReadAction")
    .map(({ after }): ClientRead => ({ ...ReadIndex(after)!, begunAt: depth, ...(key === undefined ? {} : { key }) }))
  return [...reads, ...begun].map((read) => {
    const leader = cluster.servers.get(read.leader)!
    const isWaiting = read.answeredAt === undefined && !cluster.down.has(leader.id)
    if (!isWaiting || !steps.some(({ after }) => after.id === leader.id)) return read
    // A scenario has only the messages of Raft, so heartbeats alone confirm its reads.
    if (!around(() => ConfirmedBy(leader, read, [])) || leader.lastApplied < read.index) return read
    return { ...read, answeredAt: depth, value: valueAt(leader, read) }
  })
}
