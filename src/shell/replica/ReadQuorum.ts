/** Chooses the peers that a leader asks to confirm its leadership. */
import { IsQuorum, Peers } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"

/**
 * The fewest peers that form a quorum with `s`: `confirmers` first, then those that replied most recently. Every
 * heartbeat also reaches the other peers, so a read completes even if a chosen peer is down.
 */
const smallestQuorum = (s: Server, confirmers: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> => {
  const latest = (j: ServerId) => confirmers.includes(j) ? Infinity : s.answered[j] ?? 0
  const chosen: Array<ServerId> = []
  for (const j of Peers(s).toSorted((a, b) => latest(a) === latest(b) ? 0 : latest(b) - latest(a))) {
    if (IsQuorum(s, [s.id, ...chosen])) break
    chosen.push(j)
  }
  return chosen
}

/** The servers that confirm leadership on request. Servers that are down do not. */
export class ReadQuorum {
  readonly #ids: ReadonlyArray<ServerId>
  /** A cache of the choice. Reads do not change the server's state, so most rounds ask the same peers. */
  readonly #chosen = new WeakMap<Server, ReadonlyArray<ServerId>>()

  constructor(ids: ReadonlyArray<ServerId> = []) {
    this.#ids = ids
  }

  has(j: ServerId): boolean {
    return this.#ids.includes(j)
  }

  with(j: ServerId): ReadQuorum {
    return this.has(j) ? this : new ReadQuorum([...this.#ids, j])
  }

  toAsk(s: Server): ReadonlyArray<ServerId> {
    let chosen = this.#chosen.get(s)
    if (chosen === undefined) this.#chosen.set(s, chosen = smallestQuorum(s, this.#ids))
    return chosen
  }
}
