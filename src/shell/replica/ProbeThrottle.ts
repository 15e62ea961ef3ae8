/**
 * Throttles large probes. Until a peer has reported its log position, every heartbeat would resend the whole next batch
 * or snapshot chunk. Such a message is dropped while an earlier copy is probably in flight; Raft tolerates the loss.
 */
import type { Message } from "../../raft/Message.ts"
import type { ServerId } from "../../raft/Server.ts"
import { large, weight } from "../Transport.ts"
import type { Parcel } from "../Transport.ts"

/** Bytes of a question for which a heartbeat passes until it is asked again. */
const perHeartbeat = large

/** Two messages of a leader to a peer ask the same if they have the same batch or chunk. */
const questionOf = (m: Message): string | undefined => {
  if (m.type === "AppendEntriesRequest") return `${m.term}: ${m.entries.length} entries after ${m.prevLogIndex}`
  if (m.type === "InstallSnapshotRequest") return `${m.term}: snapshot ${m.lastIncludedIndex} from ${m.offset}`
  return undefined
}

export class ProbeThrottle {
  /** The latest large one to each peer, and how many heartbeats it may take. */
  readonly #asked = new Map<ServerId, { readonly question: string; heartbeats: number }>()

  /** Those that leave. `isHeartbeat`: whether the step of this number only repeats what the peer was asked. */
  leave(parcels: ReadonlyArray<Parcel>, isHeartbeat: (step: number) => boolean): ReadonlyArray<Parcel> {
    return parcels.filter(({ message, number }) => {
      const bytes = weight(message)
      const question = bytes > large ? questionOf(message) : undefined
      if (question === undefined) return true
      const asked = this.#asked.get(message.dest)
      if (asked?.question === question && asked.heartbeats > 0 && isHeartbeat(number)) {
        asked.heartbeats--
        return false
      }
      this.#asked.set(message.dest, { question, heartbeats: Math.floor(bytes / perHeartbeat) })
      return true
    })
  }
}
