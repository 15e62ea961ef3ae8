/** The measurements of one replica that are not part of its Raft state. */
import type { ServerId, Term } from "../../raft/Server.ts"
import { Histogram } from "../Histogram.ts"
import type { Durations } from "../Histogram.ts"

export interface Measurements {
  readonly fsync: Durations
  readonly leaderChanges: number
  /** Absent: the state has no quota. */
  readonly quotaBytes?: number | undefined
  /**
   * The heap that the state needs at its peak, by estimate, and the estimate at which writes are refused. Absent: no
   * guard.
   */
  readonly memory?: { readonly estimatedBytes: number; readonly limitBytes: number } | undefined
}

export class ReplicaMetrics {
  saves = 0
  /** The numbers of messages. */
  sent = 0
  received = 0
  readonly #fsync = new Histogram()
  readonly #quotaBytes: number | undefined
  #leaderChanges = 0
  /** The latest term whose leader was counted. */
  #term: Term = 0

  constructor(quotaBytes: number | undefined) {
    this.#quotaBytes = quotaBytes
  }

  saved(milliseconds: number): void {
    this.saves++
    this.#fsync.observe(milliseconds / 1000)
  }

  /** Counts each term with a known leader once: a re-election of the same server interrupts clients, too. */
  observeLeader(leader: ServerId | null, term: Term): void {
    if (leader === null || term === this.#term) return
    this.#term = term
    this.#leaderChanges++
  }

  read(memory?: Measurements["memory"]): Measurements {
    return { fsync: this.#fsync.read(), leaderChanges: this.#leaderChanges, quotaBytes: this.#quotaBytes, memory }
  }
}
