/** The interface of a replica to the rest of its process. */
import type * as Effect from "effect/Effect"
import type { ReadMode } from "../../client/ReadMode.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Index, Role, ServerId, Term } from "../../raft/Server.ts"
import type { StorageError } from "../Storage.ts"
import type { Changed, MembersStatus, Wish } from "./MembershipStatus.ts"
import type { Measurements } from "./ReplicaMetrics.ts"

/** What a replica says of itself, beside its machine's gauges. Bytes and counts are of this life. */
export interface ReplicaStatus extends MembersStatus {
  readonly id: ServerId
  readonly role: Role
  readonly term: Term
  /** The leader of this term; `null` unless the server has recently heard from it or, as the leader, from a quorum. */
  readonly leader: ServerId | null
  readonly commitIndex: Index
  readonly lastApplied: Index
  readonly lastIndex: Index
  /** What its latest snapshot stands for. */
  readonly snapshotIndex: Index
  /** What the log measures, in bytes. */
  readonly logBytes: number
  /** As a leader: how far each server's log is known to agree. */
  readonly matchIndex: Readonly<Record<ServerId, Index>>
  /** As a leader: the members without a recent response. Earlier versions omit the field. */
  readonly unresponsive?: ReadonlyArray<ServerId>
  /** On a leader: the members that respond but do not catch up. Absent if there are none. */
  readonly lagging?: ReadonlyArray<ServerId>
  /** Present on a follower that hears its leader but does not catch up. */
  readonly catchingUp?: boolean
  /** Present while the disk is stalled: the milliseconds for which no write has completed. */
  readonly stalledMs?: number
  /** Clients that wait for an answer. */
  readonly waiting: number
  readonly steps: number
  readonly saves: number
  /** Absent: the replica has not started, or runs an older version. */
  readonly measurements?: Measurements
  readonly sent: number
  readonly received: number
}

/** One server of a group whose log replicates some machine. */
export interface Replicated<Request, Reply, Gauges extends string = never> {
  readonly id: ServerId
  /**
   * Puts a request to this server. It is answered when its entry is applied, or the server can't promise that any more; with
   * `patience`, after so many milliseconds at the latest.
   */
  readonly ask: (request: Request, patience?: number) => Effect.Effect<Answer<Reply>>
  readonly status: Effect.Effect<ReplicaStatus & Readonly<Record<Gauges, number>>>
  /** Takes a snapshot now, if there is something to replace; what the latest one then stands for. */
  readonly snapshot: Effect.Effect<Index>
  /** Who is to take part from now on. Answered when that is so, or this server can't promise it any more. */
  readonly reconfigure: (wish: Wish) => Effect.Effect<Changed>
  /** Hands leadership on: to this voter, or to whoever has most of the log. */
  readonly transfer: (to?: ServerId) => Effect.Effect<Changed>
  /** Completes once this server takes part no more, after it had. */
  readonly removed: Effect.Effect<void>
  /** Waits for the end, which is a failure of its disk: an orderly end comes with the scope's. */
  readonly failed: Effect.Effect<never, StorageError>
}

/** What the entries applied have made of the machine, and who leads the server's term as far as it knows. */
export interface Applied<State> {
  readonly state: State
  /** Of the last of them. */
  readonly index: Index
  readonly term: Term
  readonly leader: ServerId | null
}

/** A replica that others in its process go by. */
export interface Readable<State, Request, Reply, Gauges extends string = never> extends Replicated<Request, Reply, Gauges> {
  /**
   * Looks at the state after so many entries, without one more, `elapsed` milliseconds after its time. Where `mode` needs the leader, others
   * say who leads.
   */
  readonly read: <A>(mode: ReadMode, look: (state: State, index: Index, elapsed: number) => A) => Effect.Effect<Answer<A>>
  /**
   * The same by a plain call, for what this server can say without a word from others; else, or where it turns out to be less, `undefined`
   * is told: then `read` finds out.
   */
  readonly glance: <A>(mode: ReadMode, look: (state: State, index: Index, elapsed: number) => A | undefined, tell: (seen: A | undefined) => void) => void
  /** As the server's own disk has it, too: whatever is done about it, no crash makes it undone. Older than what others may know. */
  readonly applied: Effect.Effect<Applied<State>>
}
