/**
 * Throttles large probes. Until a peer has reported its log position, every heartbeat would resend the whole next batch
 * or snapshot chunk. Such a message is dropped while an earlier copy is probably in flight; Raft tolerates the loss.
 */
import type { Message } from "../../raft/Message.ts"
import type { ServerId } from "../../raft/Server.ts"
import { large, weight } from "../Transport.ts"
import type { Parcel } from "../Transport.ts"

/** A probe's retry waits one heartbeat for each this many bytes of the probe. */
const bytesPerHeartbeat = large

/** Identifies a probe: two messages from a leader to a peer are the same if they have the same batch or chunk. */
const probeKey = (m: Message): string | undefined => {
  if (m.type === "AppendEntriesRequest") return `${m.term}: ${m.entries.length} entries after ${m.prevLogIndex}`
  if (m.type === "InstallSnapshotRequest") return `${m.term}: snapshot ${m.lastIncludedIndex} from ${m.offset}`
  return undefined
}

export class ProbeThrottle {
  /** The latest large probe to each peer, and the number of heartbeats until it is resent. */
  readonly #inFlight = new Map<ServerId, { readonly key: string; heartbeats: number }>()

  /** The messages to send. `isHeartbeat`: whether the step with this number only repeats an earlier probe. */
  leave(parcels: ReadonlyArray<Parcel>, isHeartbeat: (step: number) => boolean): ReadonlyArray<Parcel> {
    return parcels.filter(({ message, number }) => {
      const bytes = weight(message)
      const key = bytes > large ? probeKey(message) : undefined
      if (key === undefined) return true
      const probe = this.#inFlight.get(message.dest)
      if (probe?.key === key && probe.heartbeats > 0 && isHeartbeat(number)) {
        probe.heartbeats--
        return false
      }
      this.#inFlight.set(message.dest, { key, heartbeats: Math.floor(bytes / bytesPerHeartbeat) })
      return true
    })
  }
}
