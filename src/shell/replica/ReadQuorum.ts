/** Chooses the peers that a leader asks to confirm its leadership. */
import { IsQuorum, Peers } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"

/**
 * No more than a majority with `s`: those who answered last, `vouchers` before all. The others are asked by every heartbeat, so if one of
 * these is gone, that finds out.
 */
const fewest = (s: Server, vouchers: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> => {
  const latest = (j: ServerId) => vouchers.includes(j) ? Infinity : s.answered[j] ?? 0
  const asked: Array<ServerId> = []
  for (const j of Peers(s).toSorted((a, b) => latest(a) === latest(b) ? 0 : latest(b) - latest(a))) {
    if (IsQuorum(s, [s.id, ...asked])) break
    asked.push(j)
  }
  return asked
}

/** The servers that confirm leadership on request. Older versions and servers that are down do not. */
export class ReadQuorum {
  readonly #ids: ReadonlyArray<ServerId>
  /** Reads change no server, so most rounds ask the same. */
  readonly #asked = new WeakMap<Server, ReadonlyArray<ServerId>>()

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
    let asked = this.#asked.get(s)
    if (asked === undefined) this.#asked.set(s, asked = fewest(s, this.#ids))
    return asked
  }
}
