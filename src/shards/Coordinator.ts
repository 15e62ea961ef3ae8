/**
 * The coordinator of two-phase commit, and its recovery, as one pure state machine. Twin of spec/Coordinator.tla.
 * A driver sends the requests of `Wanted` and reports each event to `Step`. A crash is no event: the machine is lost.
 */
import type { Shard } from "./Configs.ts"
import type { Vote } from "./Intents.ts"
import { homeOf } from "./Ledger.ts"
import type { TransactionId } from "./Ledger.ts"

export type Phase = "prepare" | "decide" | "settle" | "commit" | "abort" | "forget" | "done"

/**
 * The result for the caller. `mismatch`: a comparison failed. `aborted`: no effect, now or later, so a retry is safe.
 */
export type Outcome = "pending" | "committed" | "mismatch" | "aborted" | "unknown"

export interface Coordinator {
  readonly id: TransactionId
  /** The shards other than the home that may have an intent, ascending. */
  readonly participants: ReadonlyArray<Shard>
  /** Whether `participants` is complete. Only such a coordinator may forget the record. */
  readonly knowsAll: boolean
  readonly phase: Phase
  /** The shards that have yet to reply in this phase, ascending. */
  readonly remaining: ReadonlyArray<Shard>
  readonly outcome: Outcome
}

/**
 * A shard's vote, or:
 * - `refused`: no copy of the request has taken effect, and none will;
 * - `timeout`: no reply came, and a copy may still take effect;
 * - `interrupt`: the caller waits no longer.
 */
export interface Event {
  readonly type: Vote | "refused" | "timeout" | "interrupt"
  readonly shard: Shard
}

/** The machine at the start of a phase. The first outcome is final: the caller may have received it. */
export const Enter = (m: Coordinator, phase: Phase, outcome: Outcome): Coordinator => {
  const atHome = phase === "decide" || phase === "settle" || phase === "forget"
  const remaining = phase === "done" ? [] : atHome ? [homeOf(m.id)] : m.participants
  const reported = m.outcome === "pending" ? outcome : m.outcome
  return { ...m, phase: remaining.length === 0 ? "done" : phase, remaining, outcome: reported }
}

/** A new transaction. Its home is above all `participants`. */
export const Begin = (id: TransactionId, participants: ReadonlyArray<Shard>): Coordinator => ({
  id,
  participants,
  knowsAll: true,
  phase: "prepare",
  remaining: participants,
  outcome: "pending"
})

/** Resolves the intent that a transaction has left in one shard. */
export const RecoverIntent = (id: TransactionId, shard: Shard): Coordinator =>
  Enter({ ...Begin(id, [shard]), knowsAll: false }, "settle", "unknown")

/** Finishes a transaction whose record is left at its home. */
export const RecoverRecord = (id: TransactionId, participants: ReadonlyArray<Shard>): Coordinator =>
  Enter(Begin(id, participants), "commit", "committed")

/** The shards that get the phase's request now. Txn.Ascending: shards are locked in order, so no deadlock arises. */
export const Wanted = (m: Coordinator): ReadonlyArray<Shard> =>
  m.phase === "prepare" ? m.remaining.slice(0, 1) : m.remaining

export const Step = (m: Coordinator, event: Event): Coordinator => {
  const { shard, type } = event
  const acknowledged = (next: Phase): Coordinator => {
    const remaining = m.remaining.filter((s) => s !== shard)
    return remaining.length === 0 ? Enter(m, next, "pending") : { ...m, remaining }
  }
  switch (m.phase) {
    case "prepare": {
      if (type === "yes") return acknowledged("decide")
      const untouched = type === "no" || type === "refused" ? m.remaining : m.remaining.slice(1)
      const participants = m.participants.filter((s) => !untouched.includes(s))
      return Enter({ ...m, participants }, "abort", type === "no" ? "mismatch" : "aborted")
    }
    // Txn.HomeDecides: once `decide` may have been sent, only the home's vote chooses between commit and abort.
    case "decide":
    case "settle":
      if (type === "yes") return Enter(m, "commit", "committed")
      if (type === "no") return Enter(m, "abort", "mismatch")
      if (type === "fenced" || (type === "refused" && m.phase === "decide")) return Enter(m, "abort", "aborted")
      if (type === "interrupt") return Enter(m, "settle", "unknown")
      if (m.phase === "decide") return Enter(m, "settle", "pending")
      // Txn.Unknown: without a record no intent of a committed transaction is left, but it may have been committed.
      return Enter(m, type === "unknown" ? "abort" : "done", "unknown")
    case "done":
      return m
    default:
      if (type === "interrupt") return m
      // Servers recover whatever a coordinator leaves.
      if (type !== "yes") return Enter(m, "done", "pending")
      // Txn.ForgetLast: the record stays until every participant has committed.
      return acknowledged(m.phase === "commit" && m.knowsAll ? "forget" : "done")
  }
}
