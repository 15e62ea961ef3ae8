/** A replica's status, collected from the parts of its group. */
import { lastIndex } from "../../raft/Server.ts"
import type { Group } from "./Group.ts"
import { membersStatus } from "./MembershipStatus.ts"
import type { ReplicaStatus } from "./Replicated.ts"

/** The result also has a field for each gauge of the machine. */
export const statusOf = (group: Group): ReplicaStatus => {
  const { admission, catchUp, contact, disk, machine, metrics, replay, replayNotices, requests, snapshots } = group
  const { leader, number, server, state } = group.steps
  const replayingFollowers = server.role === "leader" ? replayNotices.followers : []
  return {
    id: server.id,
    role: server.role,
    term: server.currentTerm,
    leader: contact.liveLeader(server, leader),
    commitIndex: server.commitIndex,
    lastApplied: server.lastApplied,
    lastIndex: lastIndex(server.log),
    snapshotIndex: server.log.lastIncludedIndex,
    logBytes: snapshots.logBytes(server),
    ...Object.fromEntries(Object.entries(machine.gauges).map(([name, { read }]) => [name, read(state)])),
    ...membersStatus(server),
    ...group.origin.current.length === 0 ? {} : { origin: group.origin.current },
    unresponsive: server.role === "leader" ? contact.unresponsive(server) : [],
    matchIndex: server.role === "leader" ? server.matchIndex : {},
    ...catchUp.status(server),
    ...replay.isInProgress ? { replaying: true } : {},
    ...replayingFollowers.length === 0 ? {} : { replayingFollowers },
    ...disk.stalledMs === undefined ? {} : { stalledMs: disk.stalledMs },
    ...snapshots.error === undefined ? {} : { snapshotError: snapshots.error },
    ...admission.closed === undefined ? {} : { writesRefused: admission.closed },
    waiting: requests.remembered,
    steps: number,
    saves: metrics.saves,
    measurements: metrics.read(admission.memory(server, state)),
    sent: metrics.sent,
    received: metrics.received
  }
}
