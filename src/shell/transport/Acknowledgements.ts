/**
 * What followers have acknowledged to this process as their leader. A follower saves an entry before it acknowledges
 * it, so a welcome can tell a restarted follower what its log must reach. The knowledge ends with the process.
 */
import type { ServerId } from "../../raft/Server.ts"
import { Reaches } from "../identity/DiskIdentity.ts"
import type { Position } from "../identity/DiskIdentity.ts"
import type { Acknowledged } from "../identity/IdentityService.ts"
import { defaultGroup } from "../Transport.ts"
import type { GroupId, Parcel } from "../Transport.ts"

interface Follower {
  /** The number of its latest start. */
  readonly starts: number
  /** As of that start. The follower compares these with the log that it found then. */
  readonly earlier: Acknowledged
  readonly latest: Map<GroupId, Position>
}

export class Acknowledgements {
  readonly #followers = new Map<ServerId, Follower>()

  /** Registers a peer whose disk has been accepted, and returns what it acknowledged before this start. */
  welcome(id: ServerId, starts: number): Acknowledged {
    const known = this.#followers.get(id)
    if (known?.starts === starts) return known.earlier
    const latest = known?.latest ?? new Map<GroupId, Position>()
    const earlier = [...latest]
    this.#followers.set(id, { starts, earlier, latest })
    return earlier
  }

  /** Notes a received message, if it is an acknowledgement. Messages may overtake each other. */
  record({ group = defaultGroup, message }: Parcel): void {
    if (message.type !== "AppendEntriesResponse" || !message.success) return
    const latest = this.#followers.get(message.source)?.latest
    const position: Position = { term: message.term, index: message.matchIndex }
    if (latest !== undefined && Reaches(position, latest.get(group) ?? position)) latest.set(group, position)
  }
}
