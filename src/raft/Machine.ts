/** The interface of a replicated state machine. Every server applies the same log entries in the same order. */
import type { Entry, Index } from "./Server.ts"

/** A long computation that yields after each slice of its work. */
export type Sliced<A> = Generator<void, A>

/** Runs all slices at once. */
export const completed = <A>(work: Sliced<A>): A => {
  let step = work.next()
  while (step.done !== true) step = work.next()
  return step.value
}

/** A metric of a state, such as its number of keys. */
export interface Gauge<State> {
  /** The help text for `/metrics`. */
  readonly description: string
  readonly read: (state: State) => number
}

/** A state from which a slice of expired keys was removed, and the number of those keys. */
export interface Swept<State> {
  readonly state: State
  readonly keys: number
}

/** For machines whose keys expire by log time (`timeOf`). */
export interface Expiry<State, Request> {
  /**
   * For each part of the state that has a key with a TTL: the last log time at which all of its keys exist, and a
   * pulse, which is a request that does nothing but let time pass in that part.
   */
  readonly earliest: (state: State) => ReadonlyArray<{ readonly expiry: number; readonly pulse: Request }>
  /**
   * Removes the keys that a command would expire, at most `size` in each slice. The command must give the same state
   * and reply after any of the slices as it gives on `state`. `apply` applies the command.
   */
  readonly sweep: (state: State, entry: Entry, size: number, apply: (state: State) => State) => Iterator<Swept<State>>
}

/** Bytes of heap that a state needs at its peak, beside those for its `size.bytes`. */
export interface Footprint {
  readonly keys: number
  /** For sessions and their cached replies. */
  readonly sessions: number
}

/** What a request needs. A size is `Infinity` if the state does not tell it yet. */
export interface Demand {
  /**
   * Which memory the request may use. `write`: that below the limit. `reserve`: also the reserve above it. `session`:
   * any, while sessions are not what fills it. `release`: any, for the request frees memory or ends a transaction.
   */
  readonly kind: "write" | "reserve" | "session" | "release"
  /** The bytes of heap that it adds at most. */
  readonly heap: number
  /** The size of the value that it extends, afterwards. */
  readonly value?: number
  /** The size of the reply that it caches beside earlier ones. */
  readonly reply?: number
  /** The size of something else that it stores, and that a migration cannot divide. */
  readonly item?: number
  /** Whether it has a number that a log entry cannot hold. */
  readonly isUnreadable?: boolean
}

/** The estimates with which a leader keeps a state within its limits. No entry's effect depends on them. */
export interface Demands<State, Request> {
  /** The footprint of `after` less that of `before`. The cost is proportional to the difference between the states. */
  readonly growth: (before: State, after: State) => Footprint
  readonly of: (state: State, request: Request) => Demand
  /** False for a request that would change no key, such as a retry of one that has taken effect. */
  readonly takesEffect: (state: State, request: Request) => boolean
  /** The size of the cached replies that the request's session keeps after the request's acknowledgement. */
  readonly cachedBytes: (state: State, request: Request) => number
}

/** Lets servers compare the states that they have at one log index. */
export interface Digest<State> {
  /** Names the encoding and the hash function. Digests of different formats are never compared. */
  readonly format: string
  /**
   * A short hash of the state. It must not depend on how a server reached the state: by applying entries, from a
   * snapshot, or through a sweep of expired keys. If it throws, this server refuses writes.
   */
  readonly of: (state: State) => Sliced<string>
}

/**
 * States are immutable, so a snapshot can be built from one while later entries are applied. Every function must be
 * deterministic: it may not read a clock, draw random numbers or depend on its server. Otherwise servers with the same
 * log would diverge.
 */
export interface Machine<State, Request, Reply, Gauges extends string = string> {
  /** The state before the first entry. */
  readonly init: State
  /**
   * The request as the value of an entry. `elapsed`: milliseconds from the state's time (`timeOf`) to the leader's
   * reading of log time, or since 1970.
   */
  readonly encode: (request: Request, elapsed: number, state: State) => string
  /** For machines that keep a time which only entries advance, in milliseconds. */
  readonly timeOf?: (state: State) => number
  /**
   * With this member, keys expire without a client's request, and many keys that expire together do not block the
   * server.
   */
  readonly expiry?: Expiry<State, Request>
  /** `reply` is undefined for an entry without a client request: a leader's no-op. */
  readonly apply: (
    state: State,
    index: Index,
    entry: Entry
  ) => { readonly state: State; readonly reply: Reply | undefined }
  /** Encodes the state as snapshot chunks of about `size` characters, lazily, so that other work can run in between. */
  readonly piecesOf: (state: State, size: number) => Iterable<string>
  /** Decodes the chunks of `piecesOf`. The list is never empty. */
  readonly fromPieces: (pieces: ReadonlyArray<string>) => State
  /** `fromPieces` in slices of a few milliseconds, so that other work can run in between. */
  readonly restore?: (pieces: ReadonlyArray<string>) => Sliced<State>
  /** With this member, servers compare their states, and a server whose state differs from a majority's stops. */
  readonly digest?: Digest<State>
  readonly gauges: Readonly<Record<Gauges, Gauge<State>>>
  /** Enables the quota: once `bytes` has reached it, a leader refuses every request that `grows` the state. */
  readonly size?: {
    readonly bytes: (state: State) => number
    readonly grows: (request: Request) => boolean
  }
  /** With this member, a new cluster begins with an epoch, so that it repeats no session id of an earlier cluster. */
  readonly firstEpoch?: {
    /** Whether the state has no epoch, and no client has used it. */
    readonly isDue: (state: State) => boolean
    /** A request without an effect, which no other code submits. The epoch's entry replaces it if that is due. */
    readonly placeholder: Request
  }
  readonly demands?: Demands<State, Request>
  /**
   * Deduplication, for requests that take effect once however many copies are in the log. With this member, a leader
   * appends no copy of a request that it has accepted: a retry gets the reply to the original.
   */
  readonly once?: {
    /** The id that a request shares with its retries. */
    readonly idOf: (request: Request) => string | undefined
    /** The reply to the request, if the state has cached it. */
    readonly replyIn: (state: State, request: Request) => Reply | undefined
  }
}
