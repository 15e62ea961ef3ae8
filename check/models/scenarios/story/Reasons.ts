/** Explains why an event did nothing. The rules decide that; these functions only word the reason. */
import type { Client } from "../../../../src/kv/Client.ts"
import { ConfigurationIsCommitted } from "../../../../src/raft/Membership.ts"
import type { Message } from "../../../../src/raft/Message.ts"
import { InForce, lastIndex, Voters } from "../../../../src/raft/Server.ts"
import type { Server } from "../../../../src/raft/Server.ts"
import type { Cluster, Event } from "../cluster/Cluster.ts"
import type { ClientAct } from "./Answers.ts"

const roleOf = ({ id, role }: Server): string => `${id} is a ${role === "preCandidate" ? "pre-candidate" : role}`

const notVoter = ({ id }: Server): string => `${id} is not a voter in its configuration`

const whyIgnored = (s: Server, m: Message): string => {
  const isVoteRequest = m.type === "PreVoteRequest" || m.type === "RequestVoteRequest"
  if (isVoteRequest) return s.role === "leader" ? `${s.id} is the leader` : `${s.id} has recently heard from a leader`
  if (m.term < s.currentTerm) return `the message is from term ${m.term}, and ${s.id} is in term ${s.currentTerm}`
  switch (m.type) {
    case "PreVoteResponse":
    case "RequestVoteResponse":
      if (s.role !== (m.type === "PreVoteResponse" ? "preCandidate" : "candidate")) {
        return `${roleOf(s)} and no longer counts these votes`
      }
      return m.voteGranted ? `${s.id} has already counted the vote of ${m.source}` : `${m.source} refused its vote`
    case "AppendEntriesResponse":
    case "InstallSnapshotResponse":
      if (s.role !== "leader") return `${roleOf(s)}, not the leader`
      if (!s.members.includes(m.source)) return `${m.source} is no longer a member`
      return `the reply contains nothing new about the log of ${m.source}`
    case "TimeoutNowRequest":
      if (m.term > s.currentTerm) return `${s.id} has not reached term ${m.term}`
      return s.role === "leader" ? `${s.id} is already the leader` : notVoter(s)
    default:
      return `${roleOf(s)} in the term of the message`
  }
}

const whyLeaderRefuses = (s: Server, event: Event): string => {
  const isJoint = InForce(s).voters.length === 2
  switch (event.type) {
    case "propose":
      return `the uncommitted entries of ${s.id} would exceed ${s.settings.maxUncommittedBytes} bytes`
    case "read":
      return `${s.id} has not yet committed an entry of its term`
    case "check-quorum":
      return s.settings.checkQuorum ? `${s.id} alone is a quorum` : `the setting "check-quorum" is off`
    case "transfer":
      if (event.to === s.id) return `${s.id} is already the leader`
      if (!Voters(InForce(s)).includes(event.to)) return `${event.to} is not a voter`
      return `${event.to} has acknowledged ${s.matchIndex[event.to]} of ${lastIndex(s.log)} entries`
    case "change":
    case "finish-change":
      if (!ConfigurationIsCommitted(s)) return `the latest configuration of ${s.id} is not committed`
      if (event.type === "finish-change") return "no membership change is in progress"
      return isJoint ? "the previous membership change is not finished" : "the configuration would stay the same"
    default:
      return "the rule is not enabled"
  }
}

/** Why the cluster did not execute the event. */
export const whyNothing = (cluster: Cluster, event: Event): string => {
  const id = event.type === "deliver" ? cluster.sent[event.message]!.dest : event.server
  const s = cluster.memory(id)
  if (cluster.damaged.has(id)) return `the disk of ${id} is corrupt`
  if (cluster.down.has(id)) return `${id} is down`
  switch (event.type) {
    case "deliver":
      return whyIgnored(s, cluster.sent[event.message]!)
    case "damage":
      return `${id} is running`
    case "sync":
    case "sync-fails":
      return `${id} has no unsynced records`
    case "timeout":
      return s.role === "leader" ? `${id} is the leader, which has no election timer` : notVoter(s)
    case "apply":
      return `${id} has applied every entry that it knows to be committed`
    case "contact-lost":
      return `${id} has no contact with a leader to lose`
    case "snapshot":
      if (cluster.unsynced(id) > 0) return `${id} has unsynced records`
      if (s.lastApplied > s.log.lastIncludedIndex) return `${id} has not applied a configuration yet`
      return `${id} has applied no entry${s.log.lastIncludedIndex === 0 ? "" : " since its last snapshot"}`
    default:
      return s.role === "leader" ? whyLeaderRefuses(s, event) : `${roleOf(s)}, not the leader`
  }
}

/** Why a client has no request of this kind. */
export const whyNoRequest = (state: Client, { client, type }: ClientAct): string => {
  switch (type) {
    case "open":
      return `client ${client} already has a session`
    case "call":
      return state.open ? `client ${client} has too many requests in flight` : `client ${client} has no session`
    case "again":
      return `client ${client} is not waiting for such a request`
    case "echo":
      return `client ${client} has sent no such request`
    case "giveUp":
      return "clients give up only in simulations"
  }
}
