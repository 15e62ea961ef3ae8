/**
 * The lease clocks of random executions, as specified in spec/Clocks.tla. Each server's clock counts whole ticks. A
 * server that has heard from a leader stays silent for an election timeout on its own clock. Steps that contradict
 * these rules never occur, even when other steps are removed.
 */
import type { Cluster, Event, Taken } from "../../models/scenarios/cluster/Cluster.ts"
import { HoldsLease } from "../../../src/raft/Read.ts"
import type { ServerId } from "../../../src/raft/Server.ts"

/** In ticks: the least election timeout, and how far clocks come apart at most. */
const electionTimeout = 4
const drift = 1

/** The longest lease that is safe then. */
export const safeLease = electionTimeout - 2 * drift

export class Clocks {
  readonly #shown: Map<ServerId, number>
  /** For how many more ticks each won't campaign, nor help others to. */
  readonly #silence: Map<ServerId, number>

  constructor(ids: ReadonlyArray<ServerId>) {
    this.#shown = new Map(ids.map((id) => [id, 1]))
    this.#silence = new Map(ids.map((id) => [id, 0]))
  }

  now(id: ServerId): number {
    return this.#shown.get(id)!
  }

  isSilent(id: ServerId): boolean {
    return this.#silence.get(id)! > 0
  }

  /** The server's clock goes on, also while it is down; false: it would be too far ahead of another. */
  tick(id: ServerId): boolean {
    if (this.now(id) >= Math.min(...this.#shown.values()) + drift) return false
    this.#shown.set(id, this.now(id) + 1)
    this.#silence.set(id, Math.max(0, this.#silence.get(id)! - 1))
    return true
  }

  /** The event as time has it; `undefined`: it is too early for that. */
  timed(event: Event): Event | undefined {
    if (event.type === "heartbeat") return { ...event, now: this.now(event.server) }
    return (event.type === "timeout" || event.type === "contact-lost") && this.isSilent(event.server)
      ? undefined
      : event
  }

  /** Whatever starts the election timer anew begins the silence anew. */
  take({ server, step }: Taken): void {
    if (step.resetElectionTimer) this.#silence.set(server, electionTimeout)
  }

  /** Who may answer reads at once. */
  holders({ down, ids, servers }: Cluster): ReadonlyArray<ServerId> {
    return ids.filter((id) => !down.has(id) && HoldsLease(servers.get(id)!, this.now(id)))
  }
}
