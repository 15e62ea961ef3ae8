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

/** A number that a state can be asked for, such as how many keys it has. */
export interface Gauge<State> {
  /** In some words, for `/metrics`. */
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
   * For each part of the state that has a key with a TTL: the last log time at which all of its keys exist, and a pulse,
   * which is a request that does nothing but let time pass in that part.
   */
  readonly earliest: (state: State) => ReadonlyArray<{ readonly expiry: number; readonly pulse: Request }>
  /**
   * Removes the keys that a command would expire, at most `size` in each slice. The command must give the same state and
   * reply after any of the slices as it gives on `state`. `apply` applies the command.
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

/** What a leader needs to know to keep a state within its limits. No entry's effect depends on it. */
export interface Demands<State, Request> {
  /** The footprint of `after` less that of `before`. It takes as long as the two states differ. */
  readonly growth: (before: State, after: State) => Footprint
  readonly of: (state: State, request: Request) => Demand
  /** False for a request that would change no key, such as a retry of one that has taken effect. */
  readonly takesEffect: (state: State, request: Request) => boolean
  /** The size of the cached replies that the request's session keeps after the request's acknowledgement. */
  readonly cachedBytes: (state: State, request: Request) => number
}

/**
 * States are values: a snapshot is made of one while others follow it. No function may read a clock, roll dice or know which
 * server it runs on, or servers with the same log would differ.
 */
export interface Machine<State, Request, Reply, Gauges extends string = string> {
  /** Before the first entry. */
  readonly init: State
  /**
   * The request as the value of an entry. `elapsed`: milliseconds from the state's time (`timeOf`) to the leader's
   * reading of log time, or since 1970.
   */
  readonly encode: (request: Request, elapsed: number, state: State) => string
  /** For machines that keep a time which only entries advance, in milliseconds. */
  readonly timeOf?: (state: State) => number
  /** With it, keys expire without a client's request, and many keys that expire together do not block the server. */
  readonly expiry?: Expiry<State, Request>
  /** `reply` is undefined for an entry that no client has asked for: a leader's no-op. */
  readonly apply: (state: State, index: Index, entry: Entry) => { readonly state: State; readonly reply: Reply | undefined }
  /** The state as a snapshot: pieces of about `size` characters, made one by one, so that other work has its turn in between. */
  readonly piecesOf: (state: State, size: number) => Iterable<string>
  /** The state that `piecesOf` made these of; never called without pieces. */
  readonly fromPieces: (pieces: ReadonlyArray<string>) => State
  /** `fromPieces` in slices of a few milliseconds, so that other work has its turn in between. */
  readonly restore?: (pieces: ReadonlyArray<string>) => Sliced<State>
  readonly gauges: Readonly<Record<Gauges, Gauge<State>>>
  /** With it, a leader takes no request that makes the state larger once its `bytes` are the most that it may have. */
  readonly size?: {
    readonly bytes: (state: State) => number
    readonly grows: (request: Request) => boolean
  }
  readonly demands?: Demands<State, Request>
  /**
   * For requests that take effect once, however many copies are in the log. With it, a leader takes none of a request that it has taken:
   * whoever asks again is told what became of the first.
   */
  readonly once?: {
    /** What all copies of the request have in common. */
    readonly idOf: (request: Request) => string | undefined
    /** What became of it, if the state has its answer. */
    readonly replyIn: (state: State, request: Request) => Reply | undefined
  }
}
