/** The interface of a replica to the rest of its process. */
import type * as Effect from "effect/Effect"
import type { ReadMode } from "../../client/ReadMode.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Entry, Index, Role, ServerId, Term } from "../../raft/Server.ts"
import type { StorageError } from "../Storage.ts"
import type { Changed, MembersStatus, Wish } from "./MembershipStatus.ts"
import type { Measurements } from "./ReplicaMetrics.ts"
import type { Kept } from "./survivorState.ts"

/** A replica's status, apart from its machine's gauges. Bytes and counts are since the latest start. */
export interface ReplicaStatus extends MembersStatus {
  readonly id: ServerId
  readonly role: Role
  readonly term: Term
  /** The leader of this term; `null` unless the server has recently heard from it or, as the leader, from a quorum. */
  readonly leader: ServerId | null
  readonly commitIndex: Index
  readonly lastApplied: Index
  readonly lastIndex: Index
  /** The last index that the latest snapshot covers. */
  readonly snapshotIndex: Index
  /** The size of the log in bytes. */
  readonly logBytes: number
  /** The voters under which the log began. Absent if they are not known. */
  readonly origin?: ReadonlyArray<ServerId>
  /** On a leader: the last index at which each server's log is known to match. */
  readonly matchIndex: Readonly<Record<ServerId, Index>>
  /** On a leader: the members without a recent response. */
  readonly unresponsive?: ReadonlyArray<ServerId>
  /** On a leader: the members that respond but do not catch up. Absent if there are none. */
  readonly lagging?: ReadonlyArray<ServerId>
  /** Present on a follower that hears its leader but does not catch up. */
  readonly catchingUp?: boolean
  /** Present while the server applies the entries that it had before its start, or that it has missed. */
  readonly replaying?: boolean
  /** On a leader: the members that report such a replay. Absent if there are none. */
  readonly replayingFollowers?: ReadonlyArray<ServerId>
  /** Present while the disk is stalled: the milliseconds for which a write has been pending. */
  readonly stalledMs?: number
  /** Present while the latest attempt at a snapshot has failed: the error that encoding the state threw. */
  readonly snapshotError?: string
  /** Present while the rehearsal of a migration keeps the group of a user's machine at its version: the reason. */
  readonly upgradeError?: string
  /** Present while the server refuses all writes: the reason. */
  readonly writesRefused?: string
  /** The comparisons of states in which this server has agreed with a majority. Absent: it compares none. */
  readonly comparisons?: number
  /** The log index of the latest of them. */
  readonly comparedIndex?: Index
  /** The number of pending client requests. */
  readonly waiting: number
  readonly steps: number
  readonly saves: number
  /** Absent: the replica has not started. */
  readonly measurements?: Measurements
  readonly sent: number
  readonly received: number
}

/** An entry, the states before and after it, and its reply. `before` may already lack keys that expire at the entry. */
export interface AppliedEntry<State, Reply> {
  readonly entry: Entry
  readonly before: State
  readonly state: State
  readonly reply: Reply | undefined
}

/** One server of a group that replicates a state machine. */
export interface Replicated<Request, Reply, Gauges extends string = never> {
  readonly id: ServerId
  /**
   * Submits a request. The reply comes when its entry is applied, when the server can no longer guarantee that, or
   * after `timeoutMs`, if that is given.
   */
  readonly ask: (request: Request, timeoutMs?: number) => Effect.Effect<Answer<Reply>>
  readonly status: Effect.Effect<ReplicaStatus & Readonly<Record<Gauges, number>>>
  /** Takes a snapshot now, if there are entries to compact. Returns the last index that the latest snapshot covers. */
  readonly snapshot: Effect.Effect<Index>
  /** Changes the membership. The reply comes when the change is complete, or this server can no longer guarantee it. */
  readonly reconfigure: (membership: Wish) => Effect.Effect<Changed>
  /** Transfers leadership to this voter or, by default, to one with the whole log, preferably not replaying it. */
  readonly transfer: (to?: ServerId) => Effect.Effect<Changed>
  /** Completes once this server has been removed from the cluster. */
  readonly removed: Effect.Effect<void>
  /**
   * Fails when the disk fails. An error that the machine throws, or that is given to `fail`, is the defect of this
   * effect. An orderly shutdown comes from closing the scope instead.
   */
  readonly failed: Effect.Effect<never, StorageError>
}

/** The applied state, and the leader of the server's term as far as the server knows. */
export interface Applied<State> {
  readonly state: State
  /** The index of the last applied entry. */
  readonly index: Index
  readonly term: Term
  readonly leader: ServerId | null
}

/** What a read takes from the state after `index` entries. `elapsed`: the milliseconds since the state's time. */
export type View<State, A> = (state: State, index: Index, elapsed: number) => A

/** A replica whose state other parts of its process can read. */
export interface Readable<State, Request, Reply, Gauges extends string = never>
  extends Replicated<Request, Reply, Gauges>
{
  /**
   * Reads the state without a log entry, and then calls back with the result of `view`. If `mode` needs the leader, any
   * other server answers with a redirect.
   */
  readonly readThen: <A>(mode: ReadMode, view: View<State, A>, callback: (answer: Answer<A>) => void) => void
  /** `readThen` as an effect. */
  readonly read: <A>(mode: ReadMode, view: View<State, A>) => Effect.Effect<Answer<A>>
  /**
   * The applied state, once it is on this server's disk, so that no crash can undo it. It may lag behind other servers.
   * A replica that has `failed` gives no answer.
   */
  readonly applied: Effect.Effect<Applied<State>>
}

/** The means to follow a replica, and to intervene. No listener may throw. */
export interface Supervised<State, Reply = unknown> {
  /**
   * Calls the listener when the state, the term or the leader has changed and no crash can undo that, at most once in
   * a turn of the loop. Returns a function that ends the subscription. For the current value, read `applied` next.
   * `isPrompt`: a follower does not wait for a heartbeat to learn of a commit, which costs the leader a message.
   */
  readonly subscribe: (
    listener: (applied: Applied<State>) => void,
    options?: { readonly isPrompt: boolean }
  ) => () => void
  /** Calls the listener after each applied entry, which may not be durable yet. An installed snapshot skips indexes. */
  readonly onApplied: (listener: (index: Index, state: State, applied: AppliedEntry<State, Reply>) => void) => void
  /** As the leader, the server refuses every new request with this reason. `undefined` ends the refusal. */
  readonly refuseWrites: (reason: string | undefined) => void
  /** Stops the server from serving, and ends `failed` with this error. */
  readonly fail: (error: Error) => void
}

/** All that a started replica offers. */
export interface RunningReplica<State, Request, Reply, Gauges extends string = never>
  extends Readable<State, Request, Reply, Gauges>, Kept<State>, Supervised<State, Reply>
{}
